/** Three embedded members of Hazelcast, which drop a silent one after 5 s. */
import { defineService, type Service, type Target } from 'pitchpole';
import { smallJava } from '../containers.ts';

export const cluster = (tests: Partial<Service>): Target =>
  defineService({
    name: 'service',
    nodes: 3,
    container: (_, nodes) => smallJava(...nodes),
    inspect: '/status',
    formed: (states) => Object.values(states).every((state) => Object(state).members === 3),
    ...tests,
  });
