package dev.funes.http.registry;

import static dev.funes.http.registry.Registry.avro;
import static dev.funes.http.registry.Registry.schema;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import dev.funes.client.AccessRule;
import dev.funes.client.AccessRule.Operation;
import dev.funes.client.AccessRule.ResourceType;
import dev.funes.client.Admin;
import dev.funes.http.TestHttp;
import dev.funes.http.TestHttp.Reply;
import dev.funes.server.testing.FunesCluster;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("cluster")
class RegistryRoutesTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(1).withListener("http").withSecurity();

  private static final String N = "{'name':'n','type':'int'}";
  private static final String BATCH = "application/vnd.funes.records+json";

  private static Registry admin;

  @BeforeAll
  static void connect() {
    admin = new Registry(TestHttp.as(CLUSTER, 1, "admin"));
  }

  @Test
  void versionsAreRegisteredListedAndDeletedInTwoSteps() {
    int first = admin.register("life%2Fa", avro("Life", N));
    admin.register("life%2Fa", avro("Life", N + ",{'name':'m','type':'int','default':0}"));
    admin.register("life-b", avro("Life", N));

    assertThat(admin.get("/schemas/ids/" + first).toString())
        .isEqualTo(avro("Life", N).without("schemaType").toString());
    assertThat(
            admin.get("/schemas?subjectPrefix=life&offset=1&limit=2").findValuesAsText("version"))
        .containsExactly("1", "2");
    assertThat(admin.get("/api/v1/subjects?search=life").findValuesAsText("versionCount"))
        .containsExactly("1", "2");
    assertThat(admin.get("/api/v1/subjects/life%2Fa").get("versions")).hasSize(2);
    assertThat(admin.get("/api/v1/subjects/life%2Fa/versions/1").get("id").asInt())
        .isEqualTo(first);
    assertResults(
        """
        GET /subjects?subjectPrefix=life | ['life-b','life/a']
        GET /schemas/ids/ID/subjects | ['life-b','life/a']
        GET /schemas/ids/ID/versions?limit=1 | [{'subject':'life-b','version':1}]
        GET /subjects/life%2Fa/versions/1/schema | {'type':'record','name':'Life','fields':[{'name':'n','type':'int'}]}
        DELETE /subjects/life%2Fa/versions/2?permanent=true | 404 40407
        DELETE /subjects/life%2Fa/versions/latest | 2
        DELETE /subjects/life%2Fa/versions/2 | 404 40406
        GET /subjects/life%2Fa/versions | [1]
        GET /subjects/life%2Fa/versions?deleted=True | [1,2]
        GET /subjects/life%2Fa/versions?deletedOnly=true | [2]
        DELETE /subjects/life%2Fa?permanent=true | 404 40405
        DELETE /subjects/life%2Fa?permanent=False | [1]
        DELETE /subjects/life%2Fa | 404 40404
        GET /subjects?subjectPrefix=life&deletedOnly=true | ['life/a']
        DELETE /subjects/life%2Fa?permanent=true | [1,2]
        GET /subjects?subjectPrefix=life&deleted=true | ['life-b']
        """
            .replace("ID", Integer.toString(first)));
  }

  @Test
  void aPrimitiveAvroSchemaIsRegisteredInItsShortForm() {
    int id = admin.register("primitive", schema("AVRO", "{'type': 'boolean'}"));
    int json = admin.register("primitive-json", schema("JSON", "{'type': 'boolean'}"));

    assertThat(admin.get("/schemas/ids/" + id).get("schema").asText()).isEqualTo("\"boolean\"");
    assertThat(admin.register("primitive", schema("AVRO", "'boolean'"))).isEqualTo(id);
    assertThat(admin.get("/schemas/ids/" + json).get("schema").asText()).startsWith("{");
  }

  @Test
  void badRequestsGetConfluentsCodesAndWriteNothing() {
    admin.register("known", schema("AVRO", "'int'"));

    assertResults(
        """
        GET /subjects/bad/versions | 404 40401
        GET /subjects/known/versions/2 | 404 40402
        GET /schemas/ids/99999 | 404 40403
        GET /subjects/known/versions/0 | 422 42202
        GET /subjects/known/versions/first | 422 42202
        POST /subjects/known {'schema':'\\'long\\''} | 404 40403
        POST /subjects/known/versions {'schema':'\\'string\\''} | 409 409
        POST /subjects/bad/versions {'schema':'{'} | 422 42201
        POST /subjects/bad/versions {} | 422 42201
        POST /subjects/bad/versions {'schema':{'type':'int'}} | 422 42201
        POST /subjects/bad/versions {'schema':'{}','schemaType':'YAML'} | 422 42201
        POST /subjects/bad/versions {'schema':'\\'int\\'','references':[null]} | 422 42201
        POST /subjects/bad/versions {'schema':'\\'int\\'','references':[{'name':'a','subject':'none','version':1}]} | 422 42201
        POST /subjects/bad/versions {'schema':'\\'int\\'','id':7} | 422 42205
        PUT /config/bad {'defaultRuleSet':{'domainRules':[{'name':'r'}]}} | 422 42210
        POST /subjects/bad/versions { | 400 400
        POST /subjects/:.context:bad/versions {'schema':'\\'int\\''} | 422 42208
        PUT /config/bad {'compatibility':'SIDEWAYS'} | 422 42203
        PUT /config/bad {'compatibility':'NONE','alias':'known'} | 422 42205
        PUT /mode {'mode':'SIDEWAYS'} | 422 42204
        PUT /mode {'mode':'IMPORT'} | 422 42205
        GET /subjects?subjectPrefix=bad | []
        GET /config/bad | 404 40408
        """);
  }

  @Test
  void compatibilityIsConfiguredAndChecked() {
    admin.register("modes", schema("AVRO", "'int'"));

    assertResults(
        """
        GET /config | {'compatibilityLevel':'BACKWARD'}
        GET /config/modes?defaultToGlobal=true | {'compatibilityLevel':'BACKWARD'}
        POST /compatibility/subjects/modes/versions/latest {'schema':'\\'long\\''} | {'is_compatible':true}
        POST /compatibility/subjects/new/versions/latest {'schema':'\\'long\\''} | {'is_compatible':true}
        POST /compatibility/subjects/new/versions/1 {'schema':'\\'long\\''} | 404 40401
        PUT /config/modes {'compatibility':'full_transitive','normalize':true} | {'compatibility':'FULL_TRANSITIVE'}
        POST /compatibility/subjects/modes/versions {'schema':'\\'long\\''} | {'is_compatible':false}
        DELETE /config/modes | {'compatibilityLevel':'FULL_TRANSITIVE'}
        DELETE /config/modes | 404 40401
        """);
    String path = "/compatibility/subjects/modes/versions/1?verbose=true";
    assertThat(admin.send("POST", path, schema("AVRO", "'string'")).ok().at("/messages/0").asText())
        .contains("int", "string");
  }

  @Test
  void aSchemaIsFoundByItsParsedFormWhateverElseTheRequestHas() {
    int id = admin.register("parsed", avro("Parsed", N));
    ObjectNode same =
        schema("AVRO", "{ 'fields': [%s],\r\n'name':'Parsed','type':'record' }".formatted(N));
    same.put("future", 1).putNull("references").putObject("ruleSet").putArray("domainRules");

    Reply found = admin.send("POST", "/subjects/parsed?normalize=false&future=1", same);

    assertThat(found.ok().get("id").asInt()).isEqualTo(id);
    assertThat(admin.register("parsed", same)).isEqualTo(id);
    assertThat(
            admin
                .http()
                .withHeader("Accept", "application/json")
                .get("/subjects")
                .headers()
                .allValues("Content-Type"))
        .containsExactly("application/json");
  }

  @Test
  void protobufIsAcceptedAndServedAsSourceAndAsDescriptor() throws Exception {
    String source =
        "syntax='proto3'; import 'google/protobuf/timestamp.proto'; message Stamp { google.protobuf.Timestamp at = 1; }";
    int id = admin.register("source", schema("PROTOBUF", source));
    String base64 = admin.get("/schemas/ids/" + id + "?format=serialized").get("schema").asText();
    FileDescriptorProto.Builder file =
        FileDescriptorProto.parseFrom(Base64.getDecoder().decode(base64)).toBuilder();

    assertThat(admin.register("source", schema("PROTOBUF", base64))).isEqualTo(id);
    file.getMessageTypeBuilder(0).setName("Renamed");
    admin.register(
        "descriptor",
        schema("PROTOBUF", Base64.getEncoder().encodeToString(file.build().toByteArray())));
    assertThat(admin.send("GET", "/subjects/descriptor/versions/-1/schema", "").text())
        .contains("message Renamed");
  }

  @Test
  void referencesAreResolvedRecursivelyAndProtectTheirTargets() {
    admin.register("ref-a", avro("A", N));
    int b = admin.register("ref-b", referring(avro("B", "{'name':'a','type':'A'}"), "A", "ref-a"));
    admin.register("ref-c", referring(avro("C", "{'name':'b','type':'B'}"), "B", "ref-b"));

    assertThat(admin.get("/subjects/ref-c/versions/1").at("/references/0/version").asInt()).isOne();
    assertResults(
        """
        GET /subjects/ref-a/versions/1/referencedby | [%d]
        DELETE /subjects/ref-a | 422 42206
        """
            .formatted(b));
  }

  @Test
  void aUserLogsInAndSeesOnlyPermittedSubjects() {
    int secret = admin.register("secret", avro("Secret", N));
    topic("guarded", "secret");
    try (Admin client = TestHttp.admin(CLUSTER)) {
      client.security().createUser("alice", "alice-password");
      client
          .security()
          .addRules(
              List.of(
                  AccessRule.allow("alice", Operation.WRITE, ResourceType.SUBJECT, "hers"),
                  AccessRule.allow("alice", Operation.ALTER_CONFIGS, ResourceType.SUBJECT, "hers"),
                  AccessRule.allow("alice", Operation.READ, ResourceType.TOPIC, "guarded")));
    }
    TestHttp anonymous = TestHttp.overTls(CLUSTER, 1);
    Registry alice =
        new Registry(
            anonymous.withHeader("Authorization", TestHttp.basic("alice", "alice-password")));

    alice.register("hers", avro("Hers", N));

    assertThat(new Registry(anonymous).result("GET", "/subjects", "")).isEqualTo("401 40101");
    assertThat(anonymous.get("/subjects").headers().firstValue("WWW-Authenticate")).isPresent();
    assertThat(alice.get("/schemas").findValuesAsText("subject")).containsExactly("hers");
    assertThat(alice.get("/api/v1/subjects").findValuesAsText("name")).containsExactly("hers");
    assertThat(alice.send("GET", "/api/v1/topics/guarded/records?decode", "").status())
        .isEqualTo(403);
    assertResults(
        alice,
        """
        GET /subjects | ['hers']
        GET /subjects/secret/versions | 403 40301
        GET /subjects/absent/versions | 403 40301
        GET /schemas/ids/%d | 404 40403
        DELETE /subjects/hers | 403 40301
        PUT /mode/hers {'mode':'READONLY'} | {'mode':'READONLY'}
        PUT /mode/hers?force=true {'mode':'IMPORT'} | 403 40301
        PUT /mode {'mode':'READONLY'} | 403 40301
        PUT /config {'compatibility':'NONE'} | 403 40301
        """
            .formatted(secret));
    Registry foreign = new Registry(admin.http().withHeader("Origin", "https://other.invalid"));
    assertThat(foreign.result("DELETE", "/subjects/hers", "")).isEqualTo("403 403");
  }

  @Test
  void anInvalidRecordIsNamedAndNoPartitionIsWritten() {
    admin.register("strict", schema("JSON", "{'properties':{'n':{'type':'integer'}}}"));
    assertThat(topic("strict", "strict").get("schema").toString())
        .isEqualTo("{\"subject\":\"strict\",\"mode\":\"plain\"}");
    String path = "/api/v1/topics/strict/records";

    JsonNode line = admin.send("POST", path, "application/x-ndjson", "{}\n\n{'n':'x'}\n").json();
    JsonNode entry =
        admin
            .send(
                "POST",
                path,
                BATCH,
                "{'records':[{'partition':0,'value':'{}'},{'partition':1,'value':'{'}]}")
            .json();

    assertThat(line.get("detail").asText()).startsWith("line 3 does not match").contains("integer");
    assertThat(entry.get("code").asText()).isEqualTo("INVALID_RECORD");
    assertThat(entry.get("field").asText()).isEqualTo("records[1]");
    assertThat(admin.get(path).get("records")).isEmpty();
  }

  @Test
  void pagesAndTailsDecodeOnRequest() {
    int id = admin.register("numbers", avro("Number", N));
    topic("numbers", "");
    String path = "/api/v1/topics/numbers/records?partition=0";
    String records =
        IntStream.range(0, 600)
            .mapToObj(n -> ByteBuffer.allocate(6).putInt(1, id).put(5, (byte) (n % 50 * 2)).array())
            .map(value -> "{'value_base64':'" + Base64.getEncoder().encodeToString(value) + "'}")
            .collect(Collectors.joining(",", "{'records':[{'value':'text'},{},", "]}"));
    admin.send("POST", path, BATCH, records).ok();

    JsonNode page = admin.get(path + "&decode&limit=1000").get("records");

    assertThat(page.get(0).has("decodeProblem")).isTrue();
    assertThat(page.get(1).has("decodeProblem")).isFalse();
    assertThat(page.get(2).get("schemaId").asInt()).isEqualTo(id);
    assertThat(page.findValuesAsText("decoded"))
        .isEqualTo(IntStream.range(0, 600).mapToObj(n -> "{\"n\":" + n % 50 + "}").toList());
    assertThat(admin.get(path).findValues("decoded")).isEmpty();
    assertThat(admin.get(path + "&decode&order=newest&limit=1&truncate=6").toString())
        .contains("\"truncated\":true", "\"decodedBytes\":8");
    try (Stream<String> tail =
        admin.http().lines("/api/v1/topics/numbers/records/tail?from=-1&decode").body()) {
      assertThat(tail.filter(each -> each.contains("offset")).findFirst().orElseThrow())
          .contains("\"decoded\":\"{\\\"n\\\":49}\"");
    }
  }

  @Test
  void schemasAreImportedWithTheirIdsAndVersions() {
    assertResults(
        """
        GET /mode/moved | {'mode':'READWRITE'}
        GET /mode/moved?defaultToGlobal=false | 404 40409
        PUT /mode/moved {'mode':'import'} | {'mode':'IMPORT'}
        POST /subjects/moved/versions {'schema':'\\'float\\''} | 422 42205
        POST /subjects/moved/versions {'schema':'\\'float\\'','id':5007,'version':7} | {'id':5007}
        POST /subjects/moved/versions {'schema':'\\'float\\'','id':5007,'version':7} | {'id':5007}
        POST /subjects/moved/versions {'schema':'\\'bytes\\'','id':5007} | 422 42205
        POST /subjects/moved/versions {'schema':'\\'bytes\\'','id':5003,'version':7} | 422 42205
        POST /subjects/moved/versions {'schema':'\\'bytes\\'','id':2147483647} | 422 42205
        POST /subjects/moved/versions {'schema':'\\'bytes\\'','id':5003,'version':3} | {'id':5003}
        POST /subjects/moved/versions {'schema':'{\\'type\\':\\'float\\'}','id':5008} | {'id':5008}
        GET /subjects/:.:moved/versions | [3,7,8]
        GET /schemas/ids/5003?format=serialized | {'schema':'\\'bytes\\''}
        DELETE /subjects/moved/versions/3 | 3
        DELETE /subjects/moved/versions/3?permanent=true | 3
        POST /subjects/moved/versions {'schema':'\\'null\\'','id':5003,'version':3} | {'id':5003}
        GET /schemas/ids/5003?format=serialized | {'schema':'\\'null\\''}
        PUT /mode/moved {'mode':'READONLY'} | {'mode':'READONLY'}
        POST /subjects/moved/versions {'schema':'\\'float\\''} | {'id':5007}
        POST /subjects/moved/versions {'schema':'\\'double\\''} | 422 42205
        DELETE /subjects/moved | 422 42205
        PUT /config/moved {'compatibility':'NONE'} | 422 42205
        PUT /mode/moved {'mode':'IMPORT'} | 422 42205
        PUT /mode/moved?force=true {'mode':'IMPORT'} | {'mode':'IMPORT'}
        PUT /mode {'mode':'READONLY_OVERRIDE'} | {'mode':'READONLY_OVERRIDE'}
        GET /mode/moved | {'mode':'READONLY_OVERRIDE'}
        DELETE /mode | {'mode':'READONLY_OVERRIDE'}
        DELETE /mode/moved | {'mode':'IMPORT'}
        DELETE /mode/moved | 404 40401
        POST /subjects/moved/versions {'schema':'\\'double\\'','version':5} | 422 42201
        POST /subjects/moved/versions {'schema':'\\'double\\'','version':9} | {'id':5009}
        """);
  }

  @Test
  void onlyAnImportAcceptsAnInvalidAvroDefault() {
    ObjectNode lax = avro("Lax", "{'name':'s','type':'string','default':null}");
    assertThat(admin.result("POST", "/subjects/lax/versions", lax)).isEqualTo("422 42201");
    admin.send("PUT", "/mode/lax", "{'mode':'IMPORT'}").ok();
    admin.register("lax", lax.deepCopy().put("id", 1000));
    admin.send("DELETE", "/mode/lax", "").ok();

    assertThat(admin.register("lax", lax)).isEqualTo(1000);
  }

  @Test
  void metadataAndRuleSetsAreStoredAndInherited() {
    ObjectNode owned = avro("Owned", N);
    int bare = admin.register("owned", owned);
    owned.putObject("metadata").putNull("tags").putObject("properties").put("owner", "ann");
    owned.putObject("ruleSet").putArray("domainRules").addObject().put("name", "positive");
    int id = admin.register("owned", owned);

    assertThat(id).isNotEqualTo(bare);
    assertThat(admin.register("owned", avro("Owned", N))).isEqualTo(id);
    admin.register("owned", avro("Owned", ""));
    JsonNode latest = admin.get("/subjects/owned/metadata?key=owner&value=ann");
    assertThat(latest.get("version").asInt()).isEqualTo(3);
    assertThat(latest.get("ruleSet")).isEqualTo(owned.get("ruleSet"));
    assertResults(
        """
        GET /subjects/owned/metadata?key=owner&value=bob | 404 40403
        POST /subjects/owned/versions {'schema':'\\'int\\'','metadata':[1]} | 422 42201
        PUT /config/owned {'normalize':true} | {'normalize':true}
        """);
  }

  @Test
  void anAvroSchemaIsFoundWithItsReferencesWrittenOut() {
    admin.register("inner", avro("Inner", N));
    int id =
        admin.register(
            "outer", referring(avro("Outer", "{'name':'i','type':'Inner'}"), "Inner", "inner"));
    ObjectNode inlined =
        avro("Outer", "{'name':'i','type':" + avro("Inner", N).get("schema").asText() + "}");

    assertThat(admin.send("POST", "/subjects/outer", inlined).ok().get("id").asInt()).isEqualTo(id);
  }

  @Test
  void aLargeSchemaReadsBackUnchanged() {
    byte[] noise = new byte[600_000];
    new Random(1).nextBytes(noise);
    ObjectNode large =
        schema("JSON", "{'title':'" + Base64.getEncoder().encodeToString(noise) + "'}");

    assertThat(admin.get("/schemas/ids/" + admin.register("large", large))).isEqualTo(large);
  }

  private static JsonNode topic(String name, String subject) {
    String body =
        "{'name':'%s','partitionCount':2,'configs':{'schema.subject':'%s'}}"
            .formatted(name, subject);
    return admin.send("POST", "/api/v1/topics", body).ok();
  }

  private static ObjectNode referring(ObjectNode schema, String name, String subject) {
    schema
        .putArray("references")
        .addObject()
        .put("name", name)
        .put("subject", subject)
        .put("version", -1);
    return schema;
  }

  private static void assertResults(String table) {
    assertResults(admin, table);
  }

  /** Each line is {@code METHOD PATH [BODY] | RESULT}. */
  private static void assertResults(Registry client, String table) {
    for (String line : table.lines().toList()) {
      String[] sides = line.split(" \\| ", -1);
      String[] call = (sides[0] + " ").split(" ", 3);
      assertThat(client.result(call[0], call[1], call[2].strip())).as(line).isEqualTo(sides[1]);
    }
  }
}
