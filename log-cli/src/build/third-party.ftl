<#-- Template of THIRD-PARTY.txt. check-archive expects each jar's name on a line of its own. -->
Third-party libraries in lib/ and their licenses, as declared in their Maven metadata.
An entry also covers the jars that add a platform to its name.
Some jars bundle further libraries or native code; their projects list those licenses.
RocksDB and Logback each offer a choice between the two licenses listed.
ratis-common and ratis-server are modified versions of Apache Ratis; see NOTICE.
The native libraries of other platforms were removed from the jars that bundle them.
<#list dependencyMap as entry>
<#assign library = entry.getKey()>
<#if library.groupId != "dev.funes" || library.artifactId?starts_with("ratis-")>

${library.artifactId}-${library.version}.jar
  Artifact: ${library.groupId}:${library.artifactId}:${library.version}
<#if library.url??>
  Project:  ${library.url}
</#if>
<#list library.licenses as license>
  License:  ${license.name}<#if license.url??> (${license.url})</#if>
</#list>
</#if>
</#list>
