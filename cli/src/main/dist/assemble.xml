<?xml version="1.0" encoding="UTF-8"?>
<!-- Assembles the distribution, cli/target/dist. cli/pom.xml runs the target dist, and jepsen/tools/pom.xml the target tools. -->
<project default="dist" xmlns:unless="ant:unless">
  <property name="dist" location="${project.build.directory}/dist"/>
  <property name="repacked" location="${project.build.directory}/repacked"/>
  <property name="root" location="${project.build.directory}/../.."/>
  <property name="envoy.jar" value="api-${envoy-api.version}.jar"/>
  <property name="envoy.classes" location="${root}/server/envoy-classes.txt"/>

  <!-- Replaces a jar of the distribution by what the body writes to ${repacked}, which is kept for later builds. -->
  <macrodef name="repack">
    <attribute name="jar"/>
    <element name="body" implicit="true"/>
    <sequential>
      <local name="is.repacked"/>
      <uptodate property="is.repacked" targetfile="${repacked}/@{jar}.done">
        <srcfiles file="${dist}/lib/@{jar}"/>
        <srcfiles file="${envoy.classes}"/>
        <srcfiles file="${ant.file}"/>
      </uptodate>
      <sequential unless:set="is.repacked">
        <delete file="${repacked}/@{jar}" quiet="true"/>
        <body/>
        <touch file="${repacked}/@{jar}.done" verbose="false"/>
      </sequential>
      <copy file="${repacked}/@{jar}" todir="${dist}/lib" overwrite="true" preservelastmodified="true"/>
    </sequential>
  </macrodef>

  <!-- An AOT cache takes no classes of signed jars, and each start would verify them. -->
  <macrodef name="unsign">
    <attribute name="jar"/>
    <sequential>
      <repack jar="@{jar}">
        <jar destfile="${repacked}/@{jar}" modificationtime="${ant.time}">
          <zipfileset src="${dist}/lib/@{jar}" excludes="META-INF/*.SF,META-INF/*.*SA,META-INF/*.EC"/>
          <manifest>
            <attribute name="Created-By" value="Apache Ant"/>
            <attribute name="Multi-Release" value="true"/>
          </manifest>
        </jar>
      </repack>
    </sequential>
  </macrodef>

  <!-- Dated at the start of the build: a source that changes meanwhile makes the result stale. -->
  <macrodef name="stamp">
    <attribute name="dir"/>
    <sequential>
      <touch file="@{dir}/.built" datetime="${build.started}" pattern="yyyy-MM-dd'T'HH:mm:ssX" verbose="false"/>
    </sequential>
  </macrodef>

  <target name="dist">
    <!-- Old files are removed, never overwritten: a running server keeps the jars that it has open, and no old version
         stays on the class path. Copies keep their times, so the AOT caches stay valid while no jar changes. -->
    <delete file="${dist}/.built" quiet="true"/>
    <delete dir="${dist}/bin" quiet="true"/>
    <delete dir="${dist}/lib" quiet="true"/>
    <delete dir="${dist}/tools" quiet="true"/>
    <copy todir="${dist}/lib" flatten="true" preservelastmodified="true">
      <restrict>
        <path refid="maven.runtime.classpath"/>
        <name name="*.jar"/>
      </restrict>
      <file file="${project.build.directory}/${project.artifactId}-${project.version}.jar"/>
    </copy>

    <mkdir dir="${repacked}"/>
    <unsign jar="bcpkix-jdk18on-${bouncycastle.version}.jar"/>
    <unsign jar="bcprov-jdk18on-${bouncycastle.version}.jar"/>
    <unsign jar="bcutil-jdk18on-${bouncycastle.version}.jar"/>
    <repack jar="${envoy.jar}">
      <zip destfile="${repacked}/${envoy.jar}" modificationtime="${ant.time}">
        <zipfileset src="${dist}/lib/${envoy.jar}" includesfile="${envoy.classes}"/>
      </zip>
    </repack>

    <copy file="${root}/omnirelay" todir="${dist}/bin"/>
    <fixcrlf srcdir="${root}/cli/src/main/dist" includes="omnirelay.cmd" destdir="${dist}/bin" eol="crlf"/>
    <chmod file="${dist}/bin/omnirelay" perm="755"/>
    <stamp dir="${dist}"/>
  </target>

  <!-- The jars that only the test tools need. They are kept out of lib, from which the AOT caches are made. -->
  <target name="tools">
    <delete dir="${dist}/tools" quiet="true"/>
    <copy todir="${dist}/tools" flatten="true" preservelastmodified="true">
      <restrict>
        <path refid="maven.runtime.classpath"/>
        <name name="*.jar"/>
      </restrict>
      <file file="${project.build.directory}/${project.artifactId}-${project.version}.jar"/>
    </copy>
    <delete>
      <fileset dir="${dist}/tools">
        <present targetdir="${dist}/lib"/>
      </fileset>
    </delete>
    <stamp dir="${dist}/tools"/>
  </target>
</project>
