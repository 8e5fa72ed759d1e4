import { expect, test } from 'vitest';
import { projectOf } from './jars.ts';

test('the Maven project lists each program by its coordinates', () => {
  expect(projectOf(['org.apache.kafka:kafka_2.13:4.3.1'])).toContain(
    '<groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>4.3.1</version>',
  );
});
