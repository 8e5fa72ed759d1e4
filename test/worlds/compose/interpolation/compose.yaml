services:
  node:
    image: example/node:${TAG:-${FALLBACK:-latest}}
    environment:
      PLAIN: $SET/${SET}
      DEFAULTS: ${EMPTY:-a} ${EMPTY-b} ${UNSET-c} ${SET:-${UNSET:-d}} ${UNSET:-$SET}
      ALTERNATIVES: ${EMPTY:+a} ${EMPTY+b} ${UNSET+c} ${SET:+<$SET>}
      REQUIRED: ${SET:?set it} ${EMPTY?set it}
      DOLLARS: cost $5, $$SET, $$$SET, $$$$ and $
      JSON: '${UNSET:-{"a": {"b": 1}}}'
      $KEY: keys are not interpolated
