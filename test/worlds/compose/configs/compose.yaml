services:
  proxy:
    image: example/proxy
    configs:
      - routes
      - { source: banner, target: /etc/banner, mode: 0o444 }
      - { source: inline, target: /etc/proxy/inline.conf }
configs:
  routes: { file: routes.conf }
  banner: { environment: BANNER }
  inline:
    content: |
      listen ${PORT:-80};
      set $$upstream api;
