import { expect, test } from 'vitest';
import { baseImagesOf, readDockerfile } from './dockerfile.ts';

const buildOf = (lines: readonly string[]) => ({ context: '/', inline: lines.join('\n'), args: { GIVEN: '-given' } });

test.each([
  ['ignores the ENV of the stage before', ['ARG V=22', 'FROM scratch', 'ENV V=18', 'FROM node:$V']],
  ['ignores the ARG of the stage before', ['ARG V=22', 'FROM scratch', 'ARG V=18', 'FROM node:$V']],
  ['ignores a build argument that no ARG declares', ['FROM node:22$GIVEN']],
  ['takes the last default of an ARG', ['ARG V=18', 'ARG V=22', 'FROM node:$V']],
])('FROM %s', (_, lines) => {
  expect(readDockerfile(buildOf(lines))?.base).toBe('node:22');
  expect(baseImagesOf(buildOf(lines))).toEqual(['node:22']);
});

test.each([
  ['sees a global ARG that it declares again', ['ARG A=1', 'FROM node', 'ARG A=2', 'FROM node', 'ARG A'], '1'],
  ['sees no other global ARG', ['ARG A=1', 'FROM node'], ''],
  ['sees the ARG of its parent', ['FROM node AS parent', 'ARG A=1', 'FROM parent'], '1'],
  ['sees no ARG of another stage', ['FROM node', 'ARG A=1', 'FROM node'], ''],
])('a stage %s', (_, lines, value) => {
  expect(readDockerfile(buildOf([...lines, 'ENV SEEN=$A']))?.environment).toEqual({ SEEN: value });
});

test('a build needs an image that is mounted for a here-document', () => {
  const lines = ['FROM node', 'RUN --mount=from=tools,target=/in <<EOF', 'ls /in', 'EOF'];
  expect(baseImagesOf(buildOf(lines))).toEqual(['node', 'tools']);
});

test('RUN mkdir makes its folder after a flag too', () => {
  expect(readDockerfile(buildOf(['FROM node', 'RUN --network=none mkdir /data']))?.folders).toEqual(['/data']);
});

test('a bare yarn before another command only installs packages', () => {
  expect(readDockerfile(buildOf(['FROM node', 'RUN yarn && yarn cache clean']))?.creates).toBe('packages');
});

test('without a colon, an empty variable counts as set', () => {
  const lines = ['FROM node', 'ARG E=', `ENV A=\${E-a} B=\${E+b} C=\${NO-c} D=\${NO+d}`];
  expect(readDockerfile(buildOf(lines))?.environment).toEqual({ A: '', B: 'b', C: 'c', D: '' });
});

test('no line of a here-document is an instruction', () => {
  const lines = ['FROM node', 'RUN <<A cat && <<-"B" cat', 'ENV X=1 \\', 'A', 'ENV Y=1', '\tB', 'ENV Z=1'];
  expect(readDockerfile(buildOf(lines))?.environment).toEqual({ Z: '1' });
});
