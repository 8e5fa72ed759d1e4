name: Set up the runner
description: Install the tools that the tests need and that a GitHub runner lacks.
runs:
  using: composite
  steps:
    - uses: actions/setup-node@v7
      with:
        node-version: 26
    # For Docker Compose 5 and for the images that come from conda-forge.
    - uses: mamba-org/setup-micromamba@v2
      with:
        init-shell: none
