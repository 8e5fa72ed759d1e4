/** The `zuul` target: Zuul 2 with one route to a fixed list of backends. */
import { defineTarget } from '../../catalogue/define.ts';
import { javaSource } from '../java-source.ts';
import { servicePort } from '../parts/http.ts';
import { java, jvmImage } from '../parts/jvm.ts';
import { proxy, proxyPatterns, proxySystem } from '../parts/proxy.ts';
import { script } from '../parts/shell.ts';

/** The program gives Eureka a static instance and no client, so there is no discovery and no cloud metadata lookup. */
const source = () => javaSource('zuul/Main.java', { servicePort });

const system = proxySystem(
  jvmImage('zuul', { jars: ['com.netflix.zuul:zuul-core:2.6.9', 'org.slf4j:slf4j-simple:2.0.16'], source }),
  (backends, { retries }) => {
    const options = [
      `listOfServers=${backends.map((node) => `${node}:${servicePort}`).join()}`,
      'NIWSServerListClassName=Main$Backends',
      ...[`MaxAutoRetriesNextServer=${retries}`, 'ConnectTimeout=500', 'ReadTimeout=1000'],
    ].map((option) => `'-Dbackends.ribbon.${option}'`);
    return script(`exec ${java('zuul')} ${options.join(' ')} -Dorg.slf4j.simpleLogger.defaultLogLevel=warn Main`);
  },
);

export const zuul = defineTarget({
  ...proxy,
  name: 'zuul',
  reference: { retries: 0 },
  system,
  patterns: proxyPatterns('zuul', {
    section: 'Zuul: Core Features, Retries',
    flaws: {
      'next-server': {
        about: '`MaxAutoRetriesNextServer = 1`, which retries even a POST after a connection reset',
        switches: { retries: 1 },
      },
    },
  }),
});
