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

  <artifactId>omnirelay-tools</artifactId>
  <name>OmniRelay test tools</name>
  <description>Provides the commands jepsen, bench and chaos, and adds their jars to the distribution.</description>

  <properties>
    <build.started>${maven.build.timestamp}</build.started>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.meshkit</groupId>
      <artifactId>omnirelay-cli</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.meshkit</groupId>
      <artifactId>meshkit-jepsen</artifactId>
    </dependency>
    <dependency>
      <groupId>io.meshkit</groupId>
      <artifactId>meshkit-bench</artifactId>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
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
              <target>
                <ant antfile="${project.basedir}/../../cli/src/main/dist/assemble.xml" target="tools" inheritRefs="true">
                  <property name="dist" location="${project.basedir}/../../cli/target/dist"/>
                </ant>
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
          <!-- ArchitectureTest checks its dependencies too. -->
          <groupId>io.meshkit</groupId>
          <artifactId>meshkit-registry-testkit</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <id>packages</id>
      <build>
        <plugins>
          <plugin>
            <!-- target/bom.json: what the distribution consists of, for deploy/packages. -->
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <executions>
              <execution>
                <phase>package</phase>
                <goals>
                  <goal>makeBom</goal>
                </goals>
                <configuration>
                  <projectType>application</projectType>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
