// The same brokers, through Kafka's client for Java. CLIENT is the folder `bin` of `pitchpole new kafka --client java`,
// built with the Calls.java beside this file and the dependency org.apache.kafka:kafka-clients.
import { clientProgram, defineService, log } from 'pitchpole';
import { only, started } from '../kit.ts';

const java = ['java', '-Xmx256m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1'] as const;

const client = clientProgram([...java, '-cp', '/app/client/classes:/app/client/*', 'Protocol'], {
  container: { image: process.env.IMAGE ?? '', mounts: [{ from: process.env.CLIENT ?? 'bin', to: '/app' }] },
});

export default only(
  defineService({
    name: 'service',
    nodes: 3,
    container: started(import.meta.url, 9092),
    implements: log({ survives: 'kill', failsOver: true, electionTimeout: '5s', client }),
  }),
);
