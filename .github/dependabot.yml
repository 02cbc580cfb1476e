version: 2
updates:
  - package-ecosystem: github-actions
    directories: [/, /.github/actions/*]
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ["*"]

  - package-ecosystem: npm
    directory: /cli/src/test/npm
    schedule:
      interval: monthly

  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    groups:
      minor-and-patch:
        update-types: [minor, patch]
    # A rule with update-types still lets security updates through.
    ignore:
      # docs/internals/development.md#dependencies gives the reasons for these.
      - dependency-name: "net.jqwik:*"
      - dependency-name: "org.eclipse.jetty*"
      - dependency-name: "io.netty:netty-tcnative*"
      - dependency-name: "com.github.ulisesbocchio:jasypt-spring-boot"
      - dependency-name: "org.webjars.npm:codemirror"
        update-types: [version-update:semver-major]
      # The API is generated for, and compiled against, an old protobuf (docs/adr/clients.md).
      # The runtime follows protobuf-bom.
      - dependency-name: "com.google.protobuf:protoc"
      - dependency-name: "com.google.protobuf:protobuf-java"
      - dependency-name: "com.google.api.grpc:proto-google-common-protos"
      # The starter is tested with one release train of Spring Boot 3 and one of Spring Boot 4.
      - dependency-name: "org.springframework.*"
        update-types: [version-update:semver-major, version-update:semver-minor]
