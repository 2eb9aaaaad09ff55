Verdigris includes the following third-party software, under the licenses shown. Where several are
shown, the project's page says whether they are alternatives. The web console's libraries are those
of the group org.webjars.npm.

The license and notice files that these libraries supply are under META-INF in the jars in lib/.
The sources of each library are available from its project. A bundled Java runtime has its own
notices in runtime/legal/.

Native libraries also contain SQLite (public domain), Zstandard (BSD-3-Clause), quiche
(BSD-2-Clause) and BoringSSL (see https://boringssl.googlesource.com/boringssl/+/HEAD/LICENSE).
<#list dependencyMap as entry>
<#assign library = entry.getKey()/>

${library.groupId}:${library.artifactId}:${library.version}
  License: ${entry.getValue()?join(", ")}
<#list library.licenses as license><#if license.url??>
  Text:    ${license.url}
</#if></#list>
<#if library.url??>
  Project: ${library.url}
</#if>
</#list>
