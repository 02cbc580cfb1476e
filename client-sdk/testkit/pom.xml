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

  <artifactId>meshkit-registry-testkit</artifactId>
  <name>MeshKit Registry for tests</name>
  <description>A registry in memory for the tests of applications, as a plain class, for JUnit 5 and for Spring Boot.</description>

  <properties>
    <server>${project.build.directory}/server</server>
    <resources>${project.build.outputDirectory}/io/meshkit/testkit</resources>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.meshkit</groupId>
      <artifactId>meshkit-client-sdk</artifactId>
    </dependency>
    <dependency>
      <!-- Who uses only the plain class needs none. -->
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <scope>compile</scope>
      <optional>true</optional>
    </dependency>
    <!-- Only for @AutoConfigureTestRegistry, in whichever version the application has. -->
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-test</artifactId>
      <version>${spring-boot-3.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <!-- Its jars go into this module's as they are; nobody gets them on a class path. -->
      <groupId>io.meshkit</groupId>
      <artifactId>meshkit-server</artifactId>
      <scope>runtime</scope>
      <optional>true</optional>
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
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>server-jars</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <!-- What a registry in memory does not need: Raft, a store on the disk, DNS, and what is only this module's. -->
              <excludeGroupIds>org.apache.ratis,org.rocksdb,dnsjava,org.junit.jupiter,org.junit.platform,org.opentest4j,org.apiguardian</excludeGroupIds>
              <outputDirectory>${server}/lib</outputDirectory>
              <overWriteSnapshots>true</overWriteSnapshots>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <!-- No version stays beside the next. -->
            <id>no-old-server-jars</id>
            <phase>process-test-classes</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <delete dir="${server}"/>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>carry-server-jars</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target xmlns:if="ant:if">
                <!-- A release lists the licences of these libraries. That needs bash and jq, which other builds do without. -->
                <exec if:set="server.bom" executable="bash" dir="${maven.multiModuleProjectDirectory}" failonerror="true">
                  <arg value="deploy/packages/steps/parts"/>
                  <arg value="${server}"/>
                  <arg value="${project.artifactId}"/>
                  <arg value="${server.bom}"/>
                </exec>
                <!-- Its checksums would be wrong for the jars that are changed below. -->
                <delete file="${server}/sbom.cdx.json"/>
                <!-- Netty loads these from a directory, and else unpacks them at every start. -->
                <unzip dest="${server}/native">
                  <fileset dir="${server}/lib" includes="netty-*-linux-*.jar"/>
                  <patternset includes="META-INF/native/*"/>
                  <mapper type="flatten"/>
                </unzip>
                <unzip dest="${server}/licenses">
                  <fileset dir="${server}/lib" includes="netty-*-linux-*.jar"/>
                  <patternset includes="META-INF/license/*,META-INF/LICENSE*,META-INF/NOTICE*"/>
                </unzip>
                <!-- Java keeps no classes of signed jars in its caches. -->
                <unzip dest="${server}/unsigned">
                  <fileset dir="${server}/lib" includes="bc*.jar"/>
                  <patternset excludes="META-INF/*.SF,META-INF/*.RSA,META-INF/*.DSA,META-INF/*.EC,META-INF/MANIFEST.MF"/>
                </unzip>
                <jar destfile="${server}/lib/bouncycastle.jar" basedir="${server}/unsigned">
                  <manifest>
                    <attribute name="Multi-Release" value="true"/>
                  </manifest>
                </jar>
                <delete dir="${server}/unsigned"/>
                <delete>
                  <fileset dir="${server}/lib" includes="netty-*-linux-*.jar,bc*-jdk*.jar"/>
                </delete>
                <move file="${server}/lib/api-${envoy-api.version}.jar" tofile="${project.build.directory}/envoy.zip"/>
                <zip destfile="${server}/lib/api-${envoy-api.version}.jar" modificationtime="${ant.time}">
                  <zipfileset src="${project.build.directory}/envoy.zip" includesfile="${maven.multiModuleProjectDirectory}/server/envoy-classes.txt"/>
                </zip>
                <mkdir dir="${resources}"/>
                <!-- Jars are compressed already. -->
                <zip destfile="${resources}/server.zip" basedir="${server}" compress="false" update="false"
                     modificationtime="2026-01-01T00:00:00Z"/>
                <checksum file="${resources}/server.zip" algorithm="SHA-256" fileext=".sha256" forceoverwrite="true"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <meshkit.testkit.cache>${project.build.directory}/cache</meshkit.testkit.cache>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifestEntries>
              <Automatic-Module-Name>io.meshkit.testkit</Automatic-Module-Name>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>release</id>
      <properties>
        <server.bom>${project.build.directory}/bom.json</server.bom>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <executions>
              <execution>
                <phase>process-classes</phase>
                <goals>
                  <goal>makeBom</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
