<?xml version="1.0" encoding="UTF-8"?>
<!-- An application that brings nothing of its own. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>demo</groupId>
  <artifactId>plain</artifactId>
  <version>1</version>

  <dependencies>
    <dependency>
      <groupId>io.meshkit</groupId>
      <artifactId>meshkit-client-sdk</artifactId>
      <version>0.8.0-SNAPSHOT</version>
    </dependency>
  </dependencies>
</project>
