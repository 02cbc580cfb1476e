name: Prepare Debian
description: Installs Maven, Node.js and the JDK in a Debian container. The scripts in .ci install everything else that they need.
runs:
  using: composite
  steps:
    # The checkout belongs to the runner's user, and the container runs as root.
    - run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      shell: bash
    - uses: actions/setup-java@v6
      with:
        distribution: temurin
        java-version: 25
        check-latest: true # The packages contain this JDK.
    - uses: actions/setup-node@v6
      with:
        node-version: 26
    - uses: stCarolas/setup-maven@v5
      with:
        maven-version: 3.10.3
