/** The names and descriptions of the patterns. The built-in mechanism shares them. */

/** The typical times of most patterns. */
const recovery = { detectionTime: '1-10s', recoveryTime: '1-30s' };

export const cards = {
  healthFlapping: {
    id: 'proxy/health-flapping',
    title: 'Backend Health Check Flapping',
    card: {
      section: 'Mechanism Specifications, M12: Proxy/Load Balancer (P12), Common Failure Patterns, 1',
      symptoms:
        'Backends keep entering and leaving the pool, or the proxy rejects requests long after a brief error burst. Without checks, a dead backend keeps getting traffic.',
      causes:
        "A single check result changes a backend's state, or a few failed requests eject it for 30 s until no backend is left.",
      detection:
        "Count state changes per backend, and compare the proxy's rejections with the backends' own error rates.",
      prevention:
        'Run active health checks, require several consecutive results before changing state, and never eject the whole pool.',
      resolution:
        'Checking less often slows the flapping. It does not bring back backends that were ejected for failed requests.',
      ...recovery,
    },
  },
  overloadCascade: {
    id: 'proxy/overload-cascade',
    title: 'Proxy Overload and Cascading Failures',
    card: {
      section: 'Mechanism Specifications, M12: Proxy/Load Balancer (P12), Common Failure Patterns, 2',
      symptoms:
        'Under overload, backends are fully busy but almost no request succeeds in time, and this can continue after the surge.',
      causes:
        'The proxy forwards more than the backends can handle, so they work on requests that have already timed out. Busy backends also fail health checks, which moves their load to the rest.',
      detection:
        'Watch goodput rather than throughput, together with requests in flight per backend and the number of healthy backends.',
      prevention:
        'Limit concurrent requests per backend and reject the excess early. If most backends appear down, keep using all of them.',
      resolution: 'Turn on load shedding and return the ejected backends to the pool.',
      ...recovery,
    },
  },
  handshakes: {
    id: 'proxy/tls-handshake',
    title: 'SSL/TLS Performance Issues',
    card: {
      section: 'Mechanism Specifications, M12: Proxy/Load Balancer (P12), Common Failure Patterns, 3',
      symptoms: "The proxy's CPU is saturated and requests are slow or rejected, while the backends are nearly idle.",
      causes:
        'Clients do not resume TLS sessions, so each request pays for a full handshake. The test models a handshake as a fixed CPU cost.',
      detection: "Track the proxy's CPU usage and the ratio of full handshakes to requests.",
      prevention: 'Keep connections alive and support session resumption.',
      resolution: 'Turn on session resumption at the proxy.',
      ...recovery,
    },
  },
  bottleneck: {
    id: 'proxy/bottleneck',
    title: 'Proxy bottleneck',
    card: {
      section: 'Mechanism Specifications, M12: Proxy/Load Balancer (P12), Core Specification',
      symptoms: 'Throughput stops growing when backends are added, and requests queue or are rejected at the proxy.',
      causes: 'All traffic passes through one proxy, which has less capacity than the backends behind it.',
      detection: "Compare the proxy's CPU usage and queue length with those of the backends.",
      prevention: 'Run enough proxies for the peak load, and spread client sessions over them.',
      resolution: 'Add proxies and move a share of the sessions to them.',
      ...recovery,
    },
  },
  routingRules: {
    id: 'proxy/routing',
    title: 'Requests that are routed, retried or rejected wrongly',
    card: {
      section: 'Mechanism Specifications, M12: Proxy/Load Balancer (P12), Core Specification',
      symptoms:
        'Requests go to backends that are down or full, are rejected although a backend has room, or are retried too often or not at all.',
      causes: 'The proxy miscounts health checks, failures, requests in flight or its retry budget.',
      detection: "Compare each response with the backends' request logs, which also show the health checks.",
      prevention: 'Test every threshold at its boundary, with backends that fail, are slow and hang.',
    },
  },
} as const;
