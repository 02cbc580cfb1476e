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

  <artifactId>meshkit-api</artifactId>
  <name>MeshKit API (the contract)</name>
  <description>The contract of MeshKit Registry: its messages, services and error codes.</description>

  <properties>
    <!-- Generated from the protos, whose comments are no HTML. -->
    <javadoc.lint>none</javadoc.lint>
    <generated.classes>classes/**/v1/**,classes/io/meshkit/options/**</generated.classes>
    <descriptor-set.directory>${project.build.directory}/generated-resources/protobuf</descriptor-set.directory>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- Compiled against the oldest runtime that applications bring, or it would run beside none but the newest. -->
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-java</artifactId>
        <version>${protoc.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.api.grpc</groupId>
      <artifactId>proto-google-common-protos</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-protobuf</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-stub</artifactId>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <resource>
        <directory>${descriptor-set.directory}</directory>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <!-- The generated code is the largest part of the build. Compiled apart, it needs no analysis, and a full build
                 can use the classes of a quick one. -->
            <id>generated-code</id>
            <phase>process-sources</phase>
            <goals>
              <goal>compile</goal>
            </goals>
            <configuration>
              <compileSourceRoots>
                <root>${project.build.directory}/generated-sources/protobuf</root>
              </compileSourceRoots>
              <annotationProcessorPaths combine.self="override"/>
              <proc>none</proc>
              <!-- Every application gets these classes, and nobody needs the names of their variables. -->
              <debuglevel>source,lines</debuglevel>
              <parameters>false</parameters>
              <!-- Most modules wait for this step, so a core is free for the optimizing JIT compiler. -->
              <fork>true</fork>
              <executable>${java.home}/bin/javac</executable>
              <compilerArgs combine.self="override">
                <arg>-J-XX:+UseSerialGC</arg>
                <arg>-J-Xms1g</arg>
                <arg>-J-XX:+IgnoreUnrecognizedVMOptions</arg>
                <arg>-J-XX:+UseTransparentHugePages</arg>
                <arg>-J-Xlog:pagesize=off</arg>
              </compilerArgs>
            </configuration>
          </execution>
          <execution>
            <id>default-compile</id>
            <configuration>
              <compileSourceRoots>
                <root>${project.build.sourceDirectory}</root>
              </compileSourceRoots>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifestEntries>
              <Automatic-Module-Name>io.meshkit.api</Automatic-Module-Name>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <groupId>io.github.ascopes</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>classes</id>
            <goals>
              <goal>generate</goal>
            </goals>
          </execution>
          <execution>
            <!-- The protos with their comments, which generated classes lack: the OpenAPI document reads them. In the first
                 execution, this would make every build generate and compile the classes again. -->
            <id>descriptors</id>
            <goals>
              <goal>generate</goal>
            </goals>
            <configuration>
              <javaEnabled>false</javaEnabled>
              <incrementalCompilation>false</incrementalCompilation>
              <plugins combine.self="override"/>
              <embedSourcesInClassOutputs>false</embedSourcesInClassOutputs>
              <outputDescriptorFile>${descriptor-set.directory}/META-INF/meshkit/descriptors.pb</outputDescriptorFile>
              <outputDescriptorIncludeSourceInfo>true</outputDescriptorIncludeSourceInfo>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
