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

  <artifactId>meshkit-spring-boot-starter</artifactId>
  <name>MeshKit Spring Boot starter</name>
  <description>The MeshKit client in applications of Spring Boot 3.5 and 4.</description>

  <properties>
    <jasypt-spring-boot.version>3.0.5</jasypt-spring-boot.version>
    <!-- The version of Spring Boot 3.5, which is older than that of the module client-sdk/micrometer. -->
    <micrometer-boot-3.version>1.15.12</micrometer-boot-3.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.meshkit</groupId>
      <artifactId>meshkit-client-sdk</artifactId>
    </dependency>

    <!-- Whichever version the application has. -->
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-autoconfigure</artifactId>
      <version>${spring-boot-3.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-actuator-autoconfigure</artifactId>
      <version>${spring-boot-3.version}</version>
      <scope>provided</scope>
    </dependency>
    <!-- Only for applications that use Spring Cloud. It brings spring-cloud-commons and spring-cloud-context. -->
    <dependency>
      <groupId>org.springframework.cloud</groupId>
      <artifactId>spring-cloud-loadbalancer</artifactId>
      <version>${spring-cloud-commons-3.version}</version>
      <scope>provided</scope>
      <exclusions>
        <exclusion>
          <groupId>io.projectreactor.addons</groupId>
          <artifactId>reactor-extra</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- For the headers of a load-balanced request. -->
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-web</artifactId>
      <version>${spring-boot-3.version}</version>
      <scope>provided</scope>
    </dependency>
    <!-- Only for applications that have metrics. -->
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-core</artifactId>
      <version>${micrometer-boot-3.version}</version>
      <scope>provided</scope>
    </dependency>
    <!-- Where the health indicators are since Boot 4. -->
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-health</artifactId>
      <version>${spring-boot-4.version}</version>
      <scope>provided</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>

    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-test</artifactId>
      <version>${spring-boot-3.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.github.ulisesbocchio</groupId>
      <artifactId>jasypt-spring-boot</artifactId>
      <version>${jasypt-spring-boot.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>org.springframework.boot</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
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
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <annotationProcessorPaths combine.children="append">
            <!-- Writes what editors know of the properties. -->
            <path>
              <groupId>org.springframework.boot</groupId>
              <artifactId>spring-boot-configuration-processor</artifactId>
              <version>${spring-boot-3.version}</version>
            </path>
          </annotationProcessorPaths>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifestEntries>
              <Automatic-Module-Name>io.meshkit.spring</Automatic-Module-Name>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <executions>
          <execution>
            <!-- With Boot 3.5. -->
            <id>default-test</id>
            <configuration>
              <classpathDependencyExcludes>
                <classpathDependencyExclude>org.springframework.boot:spring-boot-health</classpathDependencyExclude>
              </classpathDependencyExcludes>
            </configuration>
          </execution>
          <execution>
            <!-- The same tests, as they were compiled, with Boot 4 in its place. They are in the second tier. -->
            <id>boot-4</id>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <skip>${test.first-tier}</skip>
              <groups combine.self="override"/>
              <classpathDependencyExcludes>
                <classpathDependencyExclude>org.springframework.boot:*</classpathDependencyExclude>
                <classpathDependencyExclude>org.springframework:*</classpathDependencyExclude>
                <classpathDependencyExclude>org.springframework.cloud:*</classpathDependencyExclude>
                <classpathDependencyExclude>org.springframework.security:*</classpathDependencyExclude>
                <classpathDependencyExclude>io.projectreactor:*</classpathDependencyExclude>
                <classpathDependencyExclude>org.apache.tomcat.embed:*</classpathDependencyExclude>
                <classpathDependencyExclude>io.micrometer:*</classpathDependencyExclude>
                <!-- Boot 4 brings its own of these, too. -->
                <classpathDependencyExclude>org.slf4j:*</classpathDependencyExclude>
                <classpathDependencyExclude>ch.qos.logback:*</classpathDependencyExclude>
                <classpathDependencyExclude>org.apache.logging.log4j:*</classpathDependencyExclude>
                <classpathDependencyExclude>jakarta.annotation:*</classpathDependencyExclude>
                <classpathDependencyExclude>org.yaml:*</classpathDependencyExclude>
                <classpathDependencyExclude>com.fasterxml.jackson.core:jackson-annotations</classpathDependencyExclude>
                <classpathDependencyExclude>tools.jackson.core:*</classpathDependencyExclude>
              </classpathDependencyExcludes>
              <additionalClasspathDependencies>
                <additionalClasspathDependency>
                  <groupId>org.springframework.boot</groupId>
                  <artifactId>spring-boot-starter-webmvc</artifactId>
                  <version>${spring-boot-4.version}</version>
                </additionalClasspathDependency>
                <additionalClasspathDependency>
                  <groupId>org.springframework.boot</groupId>
                  <artifactId>spring-boot-starter-actuator</artifactId>
                  <version>${spring-boot-4.version}</version>
                </additionalClasspathDependency>
                <additionalClasspathDependency>
                  <groupId>org.springframework.boot</groupId>
                  <artifactId>spring-boot-test</artifactId>
                  <version>${spring-boot-4.version}</version>
                </additionalClasspathDependency>
                <additionalClasspathDependency>
                  <groupId>org.springframework.cloud</groupId>
                  <artifactId>spring-cloud-loadbalancer</artifactId>
                  <version>${spring-cloud-commons-4.version}</version>
                </additionalClasspathDependency>
              </additionalClasspathDependencies>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
