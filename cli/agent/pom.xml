<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.meshkit</groupId>
    <artifactId>meshkit-registry</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>omnirelay-agent</artifactId>
  <name>OmniRelay agent</name>
  <description>Supervises the services of a host, checks their health, and serves Consul's API.</description>

  <dependencies>
    <dependency>
      <groupId>io.meshkit</groupId>
      <artifactId>omnirelay-io</artifactId>
    </dependency>
    <dependency>
      <groupId>io.meshkit</groupId>
      <artifactId>meshkit-client-sdk</artifactId>
    </dependency>
    <dependency>
      <groupId>io.meshkit</groupId>
      <artifactId>meshkit-domain</artifactId>
    </dependency>
    <dependency>
      <groupId>io.meshkit</groupId>
      <artifactId>meshkit-probes</artifactId>
    </dependency>
    <dependency>
      <groupId>io.meshkit</groupId>
      <artifactId>meshkit-dns</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-services</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.httpcomponents.core5</groupId>
      <artifactId>httpcore5</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <profiles>
    <!-- Only sun.misc.Signal can handle signals, and javac warns about every use of it. That can be turned off only for a
         javac in its own process, and only if no release is set. The launcher's builds do not show their log. -->
    <profile>
      <id>no-signal-warnings</id>
      <activation>
        <property>
          <name>!quick</name>
        </property>
      </activation>
      <properties>
        <maven.compiler.release/>
        <maven.compiler.source>25</maven.compiler.source>
        <maven.compiler.target>25</maven.compiler.target>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <executions>
              <execution>
                <id>default-compile</id>
                <configuration>
                  <fork>true</fork>
                  <executable>${java.home}/bin/javac</executable>
                  <compilerArgs combine.children="append">
                    <arg>-XDignore.symbol.file</arg>
                    <arg>-Xlint:-options</arg>
                    <!-- What .mvn/jvm.config sets for Maven's own JVM: Error Prone uses javac's internals. -->
                    <arg>-J-XX:TieredStopAtLevel=1</arg>
                    <arg>-J--sun-misc-unsafe-memory-access=allow</arg>
                    <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED</arg>
                    <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED</arg>
                    <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.main=ALL-UNNAMED</arg>
                    <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.model=ALL-UNNAMED</arg>
                    <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED</arg>
                    <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.processing=ALL-UNNAMED</arg>
                    <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED</arg>
                    <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED</arg>
                    <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED</arg>
                    <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.comp=ALL-UNNAMED</arg>
                  </compilerArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>de.thetaphi</groupId>
            <artifactId>forbiddenapis</artifactId>
            <configuration>
              <releaseVersion>${maven.compiler.target}</releaseVersion>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- In a profile, so that a build without tests does not have to build this module. -->
    <profile>
      <id>tests</id>
      <activation>
        <property>
          <name>maven.test.skip</name>
          <value>!true</value>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>io.meshkit</groupId>
          <artifactId>meshkit-process</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
