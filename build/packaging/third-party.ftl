<#-- By group: the copyright notices that a library's jar lacks, or "" if the jar has them. -->
<#assign copyrights = {
  "ch.qos.logback": "Copyright (C) 1999-2026, QOS.ch. All rights reserved.",
  "com.github.luben": "Copyright (c) 2015-present, Luben Karavelov. All rights reserved.",
  "com.google.protobuf": "Copyright 2008 Google Inc. All rights reserved.",
  "com.google.re2j": "Copyright (c) 2020, 2021 The Go Authors. All rights reserved.",
  "de.siegmar": "",
  "dnsjava": "",
  "org.bouncycastle": "",
  "org.codehaus.mojo": "Copyright (c) 2008 Kohsuke Kawaguchi and codehaus.org. Copyright (c) 2009 codehaus.org.",
  "org.hdrhistogram": "",
  "org.jline": "Copyright (c) 2002-2026, the original author or authors. All rights reserved.",
  "org.slf4j": "",
  "org.webjars.npm": ""
}/>
Verdigris includes the following third-party software, under the licenses shown. Where several are
shown, the project's page says whether they are alternatives. The web console's libraries are those
of the group org.webjars.npm.

The license and notice files that these libraries supply are under META-INF in the jars in lib/.
For the others, this file has the copyright notice and, at its end, the BSD and MIT licenses. LICENSE
is the text of Apache-2.0. The source code of each library is available from its project, under the
same license. A bundled Java runtime has its own notices in runtime/legal/.

Native libraries also contain:

SQLite, which is in the public domain.
Zstandard, under BSD-3-Clause. Copyright (c) Meta Platforms, Inc. and affiliates. All rights reserved.
quiche and BoringSSL, whose licenses are under META-INF/license in lib/netty-codec-native-quic-*.jar.
<#list dependencyMap as entry>
<#assign library = entry.getKey()/>

${library.groupId}:${library.artifactId}:${library.version}
  License: ${entry.getValue()?join(", ")}
<#if copyrights[library.groupId]?has_content>
  ${copyrights[library.groupId]}
<#elseif !copyrights[library.groupId]?? && !entry.getValue()?seq_contains("Apache-2.0") && !entry.getValue()?seq_contains("MIT-0")>
<#stop "add the copyright notice of ${library.groupId} to build/packaging/third-party.ftl"/>
</#if>
<#list library.licenses as license><#if license.url??>
  Text:    ${license.url}
</#if></#list>
<#if library.url??>
  Project: ${library.url}
</#if>
</#list>


BSD-3-Clause
============

BSD-2-Clause is the same text without the third condition.

Redistribution and use in source and binary forms, with or without
modification, are permitted provided that the following conditions are met:

1. Redistributions of source code must retain the above copyright notice, this
   list of conditions and the following disclaimer.

2. Redistributions in binary form must reproduce the above copyright notice,
   this list of conditions and the following disclaimer in the documentation
   and/or other materials provided with the distribution.

3. Neither the name of the copyright holder nor the names of its
   contributors may be used to endorse or promote products derived from
   this software without specific prior written permission.

THIS SOFTWARE IS PROVIDED BY THE COPYRIGHT HOLDERS AND CONTRIBUTORS "AS IS"
AND ANY EXPRESS OR IMPLIED WARRANTIES, INCLUDING, BUT NOT LIMITED TO, THE
IMPLIED WARRANTIES OF MERCHANTABILITY AND FITNESS FOR A PARTICULAR PURPOSE ARE
DISCLAIMED. IN NO EVENT SHALL THE COPYRIGHT HOLDER OR CONTRIBUTORS BE LIABLE
FOR ANY DIRECT, INDIRECT, INCIDENTAL, SPECIAL, EXEMPLARY, OR CONSEQUENTIAL
DAMAGES (INCLUDING, BUT NOT LIMITED TO, PROCUREMENT OF SUBSTITUTE GOODS OR
SERVICES; LOSS OF USE, DATA, OR PROFITS; OR BUSINESS INTERRUPTION) HOWEVER
CAUSED AND ON ANY THEORY OF LIABILITY, WHETHER IN CONTRACT, STRICT LIABILITY,
OR TORT (INCLUDING NEGLIGENCE OR OTHERWISE) ARISING IN ANY WAY OUT OF THE USE
OF THIS SOFTWARE, EVEN IF ADVISED OF THE POSSIBILITY OF SUCH DAMAGE.


MIT
===

Permission is hereby granted, free of charge, to any person obtaining a copy
of this software and associated documentation files (the "Software"), to deal
in the Software without restriction, including without limitation the rights
to use, copy, modify, merge, publish, distribute, sublicense, and/or sell
copies of the Software, and to permit persons to whom the Software is
furnished to do so, subject to the following conditions:

The above copyright notice and this permission notice shall be included in
all copies or substantial portions of the Software.

THE SOFTWARE IS PROVIDED "AS IS", WITHOUT WARRANTY OF ANY KIND, EXPRESS OR
IMPLIED, INCLUDING BUT NOT LIMITED TO THE WARRANTIES OF MERCHANTABILITY,
FITNESS FOR A PARTICULAR PURPOSE AND NONINFRINGEMENT. IN NO EVENT SHALL THE
AUTHORS OR COPYRIGHT HOLDERS BE LIABLE FOR ANY CLAIM, DAMAGES OR OTHER
LIABILITY, WHETHER IN AN ACTION OF CONTRACT, TORT OR OTHERWISE, ARISING FROM,
OUT OF OR IN CONNECTION WITH THE SOFTWARE OR THE USE OR OTHER DEALINGS IN
THE SOFTWARE.
