<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0"
          xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 http://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <!-- The distribution: bin, conf, lib with this module's jar and its dependencies, and the documents. -->
  <id>distribution</id>
  <formats>
    <format>dir</format>
  </formats>
  <includeBaseDirectory>false</includeBaseDirectory>
  <files>
    <file>
      <source>src/main/dist/bin/funes</source>
      <outputDirectory>bin</outputDirectory>
      <fileMode>0755</fileMode>
    </file>
  </files>
  <fileSets>
    <fileSet>
      <directory>src/main/dist/conf</directory>
      <outputDirectory>conf</outputDirectory>
    </fileSet>
    <!-- These keep their paths, so that the links between them work. -->
    <fileSet>
      <directory>..</directory>
      <outputDirectory>.</outputDirectory>
      <includes>
        <include>LICENSE</include>
        <include>NOTICE</include>
        <include>README.md</include>
        <include>CHANGELOG.md</include>
        <include>ARCHITECTURE.md</include>
        <include>CONTRIBUTING.md</include>
        <include>docs/**</include>
        <include>deploy/README.md</include>
        <include>deploy/kubernetes/*.md</include>
        <include>deploy/kubernetes/*.yaml</include>
        <include>deploy/mirror-maker/**</include>
        <include>deploy/monitoring/**</include>
        <include>deploy/systemd/**</include>
        <include>proto/src/main/proto/**</include>
        <include>third-party/README.md</include>
      </includes>
      <!-- Keys that were created by following a README. -->
      <excludes>
        <exclude>deploy/*/security*/**</exclude>
      </excludes>
    </fileSet>
  </fileSets>
  <dependencySets>
    <dependencySet>
      <outputDirectory>lib</outputDirectory>
      <useProjectArtifact>true</useProjectArtifact>
    </dependencySet>
  </dependencySets>
</assembly>
