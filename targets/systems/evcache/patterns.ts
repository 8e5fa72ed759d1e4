/** The target `evcache`: EVCache's client, which writes to a memcached in each zone and reads from one of them. */
import { defineTarget, seconds } from '../../../harness/core/model/define.ts';
import type { System } from '../../../harness/core/model/target.ts';
import { image as memcached, server } from '../memcached/patterns.ts';
import { realSystem, weakness } from '../parts/define.ts';
import { registerService, request, servicePort } from '../parts/http.ts';
import { java, jvmImage } from '../parts/jvm.ts';
import { between, isolating, lightLoad, rolesInOrder, underMixedFaults } from '../parts/scenarios.ts';
import { script } from '../parts/shell.ts';

/** Argument: how many zones have to take a write. A miss is an error: a cache may forget, and that says nothing of the value. */
const source = `
import com.netflix.evcache.*;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

public class Main {
  public static void main(String[] arguments) throws Exception {
    var cache = new EVCache.Builder().setAppName("CACHE").setDefaultTTL(3600).build();
    Http.serve(words -> {
      if (words[0].equals("read")) return Objects.requireNonNull(cache.<String>get(words[1]), "a miss");
      var latch = cache.set(words[1], words[2], EVCacheLatch.Policy.ALL);
      latch.await(300, TimeUnit.MILLISECONDS);
      int taken = latch.getSuccessCount();
      if (taken < Integer.parseInt(arguments[0])) throw new IllegalStateException("only " + taken + " zones have it");
      return true;
    });
  }
}`;

const system: System = {
  image: jvmImage('evcache', { jars: ['com.netflix.evcache:evcache-core:5.9.0'], source }),
  images: [memcached],
  container(node, [first, ...zones], { waitsForAll }) {
    if (node !== first) return server;
    // A fixed list, in place of discovery by Eureka and the cloud's metadata.
    const list = `-DCACHE.use.simple.node.list.provider=true '-DCACHE-NODES=${zones.map((zone) => `${zone}=${zone}:11211`).join(';')}'`;
    const command = script(`exec ${java('evcache')} ${list} Main ${waitsForAll === true ? zones.length : 1}`);
    return { image: 'evcache', command, ports: [servicePort], after: zones };
  },
  ready: (address) => request<boolean>(address, '/write/ready/1'),
};

const registers = { workload: 'register', workloadOptions: { consistency: 'regular', keys: 20 } };

const staleZone = weakness('evcache/stale-zone', {
  title: 'A zone that missed writes is read again',
  section: 'EVCache: `EVCacheLatch`',
  symptoms: 'Old values are read after a partition has healed',
  causes: 'Nothing repairs a zone that a write did not reach',
  prevention: 'A write counts only where its latch says that every zone has it',
  scenario: {
    ...lightLoad,
    ...registers,
    duration: seconds(8),
    settle: seconds(8),

    // The zone that is read first. Without the reset TCP would bring it the writes late, and in their order.
    faults: [between(3, 7, 'partition', isolating('n3')), between(6, 6.2, 'reset', { target: 'n3' })],
  },
  expect: ['irregular-read'],
  flaws: { 'one-zone': { about: 'one zone is enough for a write', switches: { waitsForAll: false } } },
});

export const evcache = defineTarget({
  ...realSystem,
  name: 'evcache',
  roles: rolesInOrder('client', 'cache'),
  clientRole: 'client',
  defaultNodes: 3,
  reference: { waitsForAll: true },
  system,
  clients: { register: registerService },
  patterns: [
    staleZone,
    underMixedFaults('evcache', {
      ...registers,
      promise: 'no hit is older than a write that all zones took',
      target: 'n3',
      lasts: 2,
    }),
  ],
});
