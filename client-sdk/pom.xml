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

  <artifactId>meshkit-client-sdk</artifactId>
  <name>MeshKit client SDK</name>
  <description>The Java client of MeshKit Registry: registration, discovery, watches and leadership.</description>

  <properties>
    <test.second-tier.skip>false</test.second-tier.skip>
    <!-- For javadoc: these are no API. -->
    <excludePackageNames>io.meshkit.client.internal.*</excludePackageNames>
    <generated.methods>${project.build.directory}/generated-sources/sdk</generated.methods>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.meshkit</groupId>
      <artifactId>meshkit-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.meshkit</groupId>
      <artifactId>omnirelay-transport</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-stub</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.code.gson</groupId>
      <artifactId>gson</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-nop</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-services</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>generated-methods</id>
            <goals>
              <goal>add-source</goal>
            </goals>
            <configuration>
              <sources combine.self="override">
                <source>${generated.methods}</source>
              </sources>
            </configuration>
          </execution>
          <execution>
            <!-- Compiling the generator with the tests lets the linters check it. -->
            <id>generator</id>
            <goals>
              <goal>add-test-source</goal>
            </goals>
            <configuration>
              <sources combine.self="override">
                <source>src/build/java</source>
              </sources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>generate-methods</id>
            <phase>generate-sources</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target xmlns:unless="ant:unless">
                <uptodate property="generated" targetfile="${generated.methods}/io/meshkit/client/PeersMethods.java">
                  <srcfiles dir="src/build/java"/>
                  <srcfiles dir="../api/src/main/proto"/>
                  <srcfiles dir="src/main/java/io/meshkit/client" includes="*Api.java"/>
                </uptodate>
                <delete dir="${generated.methods}" quiet="true" unless:set="generated"/>
                <java sourcefile="${project.basedir}/src/build/java/io/meshkit/client/GenerateMethods.java" fork="true"
                      failonerror="true" classpathref="maven.runtime.classpath" unless:set="generated">
                  <jvmarg value="-XX:TieredStopAtLevel=1"/>
                  <arg value="${generated.methods}/io/meshkit/client"/>
                  <arg value="${project.basedir}/src/main/java/io/meshkit/client"/>
                </java>
              </target>
            </configuration>
          </execution>
          <execution>
            <!-- The module's descriptor, into the jar only: compiling and testing know no modules. -->
            <id>module</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target xmlns:unless="ant:unless">
                <!-- Only once for each jar: one that is written again has all its users compiled again. -->
                <uptodate property="described" targetfile="${project.build.directory}/module.added">
                  <srcfiles file="${project.build.directory}/${project.build.finalName}.jar"/>
                  <srcfiles dir="src/main/module"/>
                </uptodate>
                <mkdir dir="${project.build.directory}/module"/>
                <javac srcdir="src/main/module" destdir="${project.build.directory}/module" release="${maven.compiler.release}"
                       includeantruntime="false" modulepathref="maven.compile.classpath">
                  <!-- Two values, not one line: the path may have blanks. -->
                  <compilerarg value="--patch-module"/>
                  <compilerarg value="io.meshkit.client=${project.build.outputDirectory}"/>
                  <compilerarg value="-Xlint:-requires-transitive-automatic"/>
                </javac>
                <jar destfile="${project.build.directory}/${project.build.finalName}.jar" update="true"
                     modificationtime="${ant.time}" unless:set="described">
                  <fileset dir="${project.build.directory}/module"/>
                </jar>
                <touch file="${project.build.directory}/module.added"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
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
