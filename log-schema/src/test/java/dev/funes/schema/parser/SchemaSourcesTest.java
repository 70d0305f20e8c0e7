package dev.funes.schema.parser;

import static dev.funes.schema.Samples.bytes;
import static dev.funes.schema.Samples.parse;
import static dev.funes.schema.Samples.rejectsSchema;
import static dev.funes.schema.Samples.rejectsValue;
import static dev.funes.schema.xsd.XmlSchemaTest.xsd;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.schema.Schema;
import dev.funes.schema.SchemaLimits;
import dev.funes.schema.SchemaType;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class SchemaSourcesTest {
  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void opensNoFileAndNoUrl(@TempDir Path directory) throws IOException {
    try (var server = ServerSocketChannel.open()) {
      server
          .bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0))
          .configureBlocking(false);
      Path file = Files.writeString(directory.resolve("a.json"), "{}");
      for (String uri :
          List.of(
              "http://127.0.0.1:" + server.socket().getLocalPort() + "/a",
              file.toUri().toString(),
              "classpath:draft-07/schema")) {
        rejectsSchema(
            SchemaType.JSON, "{'items':{'$ref':'" + uri + "'}}", "not among the references");
        rejectsSchema(SchemaType.JSON, "{'$schema':'" + uri + "'}", "not one of the drafts");
        rejectsSchema(SchemaType.PROTOBUF, "import '" + uri + "';", "not among the references");
        rejectsSchema(
            SchemaType.XSD,
            xsd("<include schemaLocation='" + uri + "'/>"),
            "not among the references");
        parse(SchemaType.XSD, "<!DOCTYPE schema SYSTEM '" + uri + "'>" + xsd(""));
        for (String subset :
            List.of("<!ENTITY e SYSTEM 'URI'>", "<!ENTITY % p SYSTEM 'URI'> %p;")) {
          rejectsSchema(
              SchemaType.XSD,
              "<!DOCTYPE schema [" + subset.replace("URI", uri) + "]>" + xsd("&e;"),
              "never read");
        }
        Schema xml =
            parse(SchemaType.XSD, xsd("<import namespace='" + uri + "'/><element name='a'/>"));
        rejectsValue(xml, "<!DOCTYPE a [<!ENTITY e SYSTEM '" + uri + "'>]><a>&e;</a>", "DOCTYPE");
        xml.validate(
            bytes(
                "<a xmlns:i='http://www.w3.org/2001/XMLSchema-instance' i:schemaLocation='b "
                    + uri
                    + "'><b xmlns='b'/></a>"));
      }
      assertThat(server.accept()).isNull();
    }
  }

  @Test
  void readsSchemasAsEditorsSaveThem() {
    Map.of(
            SchemaType.AVRO, "{'type':'fixed',\n'name':'F','doc':'é','size':1}",
            SchemaType.JSON, "// note\n{'title':'é'}",
            SchemaType.PROTOBUF, "// é\nmessage A {}",
            SchemaType.XSD, "<!-- é -->\n" + xsd("<element name='é'/>"))
        .forEach((type, text) ->
            assertThat(parse(type, "\uFEFF" + text.replace("\n", "\r\n") + "\r\n").canonical())
                .isEqualTo(parse(type, text).canonical()));
    String xml = "<?xml version='1.0' encoding='%s'?>\r\n<é/>";
    for (String charset :
        List.of("UTF-8", "UTF-16", "UTF-16LE", "UTF-16BE", "windows-1252", "latin1")) {
      assertThat(SchemaParser.textOfXml(xml.formatted(charset).getBytes(Charset.forName(charset))))
          .isEqualTo("<?xml version='1.0' encoding='UTF-8'?>\n<é/>");
    }
    for (String charset : List.of("UTF-8", "UTF-16LE", "UTF-16BE")) {
      assertThat(SchemaParser.textOfXml("\uFEFF<é/>".getBytes(Charset.forName(charset))))
          .isEqualTo("<é/>");
    }
    for (String declared : List.of("UTF-8", "UTF-16", "unknown")) {
      assertThatThrownBy(() -> SchemaParser.textOfXml(xml.formatted(declared).getBytes(ISO_8859_1)))
          .hasMessageContaining("not XML in the encoding that it declares");
    }
    rejectsSchema(
        SchemaType.JSON, "{}" + " ".repeat(SchemaLimits.SCHEMA_BYTES_MAX), "larger than 1048576");
  }
}
