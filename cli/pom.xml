<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.meshkit</groupId>
    <artifactId>meshkit-registry</artifactId>
    <version>${revision}</version>
  </parent>

  <artifactId>omnirelay-cli</artifactId>
  <name>OmniRelay command line and distribution</name>

  <properties>
    <test.second-tier.skip>false</test.second-tier.skip>
    <test.parallelism>6</test.parallelism>
    <build.started>${maven.build.timestamp}</build.started>
    <!-- The launcher sets this when only the test tools are missing or stale. -->
    <dist.skip>false</dist.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.meshkit</groupId>
      <artifactId>meshkit-client-sdk</artifactId>
    </dependency>
    <dependency>
      <groupId>io.meshkit</groupId>
      <artifactId>omnirelay-transport</artifactId>
    </dependency>
    <dependency>
      <groupId>io.meshkit</groupId>
      <artifactId>meshkit-server</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <!-- For the rules of the domain, which import and export share. -->
      <groupId>io.meshkit</groupId>
      <artifactId>meshkit-domain</artifactId>
    </dependency>
    <dependency>
      <groupId>io.meshkit</groupId>
      <artifactId>meshkit-probes</artifactId>
    </dependency>
    <dependency>
      <groupId>io.meshkit</groupId>
      <artifactId>omnirelay-io</artifactId>
    </dependency>
    <dependency>
      <groupId>io.meshkit</groupId>
      <artifactId>omnirelay-agent</artifactId>
    </dependency>
    <dependency>
      <groupId>io.meshkit</groupId>
      <artifactId>meshkit-report</artifactId>
    </dependency>
    <!-- The distribution runs everywhere. -->
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-codec-native-quic</artifactId>
      <classifier>osx-x86_64</classifier>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-codec-native-quic</artifactId>
      <classifier>osx-aarch_64</classifier>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-codec-native-quic</artifactId>
      <classifier>windows-x86_64</classifier>
      <scope>runtime</scope>
    </dependency>
    <!-- Each is named, because the parent's profiles for macOS and Windows would otherwise limit it to the tests. -->
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-tcnative-boringssl-static</artifactId>
      <version>${netty-tcnative.version}</version>
      <classifier>osx-x86_64</classifier>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-tcnative-boringssl-static</artifactId>
      <version>${netty-tcnative.version}</version>
      <classifier>osx-aarch_64</classifier>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-tcnative-boringssl-static</artifactId>
      <version>${netty-tcnative.version}</version>
      <classifier>windows-x86_64</classifier>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>org.eclipse.angus</groupId>
      <artifactId>angus-mail</artifactId>
    </dependency>
    <dependency>
      <groupId>org.yaml</groupId>
      <artifactId>snakeyaml</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java-util</artifactId>
    </dependency>
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
    </dependency>
    <dependency>
      <groupId>io.meshkit</groupId>
      <artifactId>meshkit-grpc-xds</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-xds</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.github.davidmoten</groupId>
      <artifactId>subethasmtp</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <!-- The version that the command reports. -->
        <directory>src/main/resources</directory>
        <filtering>true</filtering>
        <includes>
          <include>**/version.txt</include>
        </includes>
      </resource>
      <resource>
        <directory>src/main/resources</directory>
        <excludes>
          <exclude>**/version.txt</exclude>
        </excludes>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>no-test-tools</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <bannedDependencies>
                  <message>The product may depend on its test tools and their libraries only in test scope.</message>
                  <excludes>
                    <exclude>io.meshkit:meshkit-process</exclude>
                    <exclude>io.meshkit:meshkit-jepsen</exclude>
                    <exclude>io.meshkit:meshkit-bench</exclude>
                    <exclude>io.etcd</exclude>
                    <exclude>io.vertx</exclude>
                    <exclude>org.apache.zookeeper</exclude>
                    <exclude>org.openjdk.jmh</exclude>
                  </excludes>
                  <includes>
                    <include>*:*:*:*:test</include>
                  </includes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <annotationProcessorPaths combine.children="append">
            <path>
              <groupId>info.picocli</groupId>
              <artifactId>picocli-codegen</artifactId>
              <version>${picocli.version}</version>
            </path>
          </annotationProcessorPaths>
          <compilerArgs combine.children="append">
            <arg>-Aproject=${project.groupId}/${project.artifactId}</arg>
          </compilerArgs>
        </configuration>
      </plugin>

      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <!-- What these tests start runs from the distribution that this build has just made. -->
            <omnirelay.home>${project.build.directory}/dist</omnirelay.home>
            <logback.configurationFile>logback-test.xml</logback.configurationFile>
          </systemPropertyVariables>
        </configuration>
      </plugin>

      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>dist</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <skip>${dist.skip}</skip>
              <target>
                <ant antfile="${project.basedir}/src/main/dist/assemble.xml" inheritRefs="true"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- In a profile, so that a build without tests does not have to build these modules. -->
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
          <artifactId>meshkit-registry-testkit</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.meshkit</groupId>
          <artifactId>meshkit-process</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.meshkit</groupId>
          <artifactId>meshkit-jepsen</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.meshkit</groupId>
          <artifactId>meshkit-bench</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <id>processes</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <!-- These tests start so many nodes that making the AOT caches first saves time. -->
                <id>dist-caches</id>
                <phase>pre-integration-test</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target>
                    <exec executable="${project.build.directory}/dist/bin/omnirelay" failonerror="true">
                      <arg line="quorum train --if-stale"/>
                    </exec>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- The native command line, in target/dist/native (docs/operations/install.md). -->
    <profile>
      <id>native</id>
      <properties>
        <native.directory>${project.build.directory}/dist/native</native.directory>
        <native.input>${project.build.directory}/native-input.jar</native.input>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>native-input</id>
                <phase>package</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target>
                    <!-- As in the plugin below, GraalVM is in GRAALVM_HOME, or else runs Maven. -->
                    <property environment="env"/>
                    <property name="env.GRAALVM_HOME" value="${java.home}"/>
                    <available property="has.graalvm" file="${env.GRAALVM_HOME}/bin/native-image"/>
                    <fail unless="has.graalvm" message="Set GRAALVM_HOME to a GraalVM or Mandrel 25 for Linux."/>
                    <delete dir="${native.directory}" quiet="true"/>
                    <exec executable="${env.GRAALVM_HOME}/bin/java" dir="${project.build.directory}" failonerror="true">
                      <arg line="-cp dist/lib/* io.omnirelay.cli.nativeimage.NativeInput"/>
                      <arg file="${project.build.directory}/dist/lib"/>
                      <arg file="${native.directory}"/>
                      <arg file="${native.input}"/>
                    </exec>
                    <exec executable="${project.basedir}/src/main/dist/native-made-of" output="${native.directory}/made-of"
                          failonerror="true">
                      <arg file="${project.build.directory}/dist"/>
                    </exec>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.graalvm.buildtools</groupId>
            <artifactId>native-maven-plugin</artifactId>
            <version>${native-maven-plugin.version}</version>
            <executions>
              <execution>
                <id>native</id>
                <phase>package</phase>
                <goals>
                  <goal>compile-no-fork</goal>
                </goals>
                <configuration>
                  <mainClass>io.omnirelay.cli.NativeMain</mainClass>
                  <imageName>omnirelay</imageName>
                  <outputDirectory>${native.directory}</outputDirectory>
                  <classpath>
                    <jar>${native.input}</jar>
                  </classpath>
                  <!-- The jar contains all metadata. -->
                  <metadataRepository>
                    <enabled>false</enabled>
                  </metadataRepository>
                  <environment>
                    <!-- The binary decodes arguments and file names with the charset of its build. -->
                    <LC_ALL>C.UTF-8</LC_ALL>
                  </environment>
                  <buildArgs>
                    <buildArg>-march=compatibility</buildArg>
                    <buildArg>--enable-native-access=ALL-UNNAMED</buildArg>
                    <!-- The OpenID Connect library holds the provider's addresses as java.net.URL. -->
                    <buildArg>--enable-url-protocols=http,https</buildArg>
                    <buildArg>-J--sun-misc-unsafe-memory-access=allow</buildArg>
                    <!-- As on the JVM, SIGQUIT prints the threads and does not end the command. -->
                    <buildArg>--enable-monitoring=threaddump</buildArg>
                  </buildArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
