package dev.funes.aws.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.aws.api.ActionResult;
import dev.funes.aws.api.AwsException;
import dev.funes.aws.api.AwsText;
import dev.funes.aws.api.CollectionShape;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Writes the responses of the query protocol. */
public final class XmlReplies {
  public static final String CONTENT_TYPE = "text/xml; charset=utf-8";

  private static final int REPLACEMENT = 0xFFFD;

  private final StringBuilder xml = new StringBuilder(512);
  private final String root;

  private XmlReplies(String root, String namespace) {
    this.root = root;
    xml.append("<?xml version=\"1.0\" encoding=\"UTF-8\"?><").append(root);
    xml.append(" xmlns=\"").append(namespace).append("\">");
  }

  public static byte[] result(
      String namespace, String action, ActionResult result, String requestId) {
    XmlReplies reply = new XmlReplies(action + "Response", namespace);
    if (result.isPresent()) {
      reply.element(action + "Result", result);
    }
    reply.element("ResponseMetadata", new ActionResult().put("RequestId", requestId));
    return reply.finish();
  }

  public static byte[] error(String namespace, AwsException error, String requestId) {
    XmlReplies reply = new XmlReplies("ErrorResponse", namespace);
    reply.element(
        "Error",
        new ActionResult()
            .put("Type", error.isSenderFault() ? "Sender" : "Receiver")
            .put("Code", error.code())
            .put("Message", error.getMessage()));
    reply.element("RequestId", requestId);
    return reply.finish();
  }

  private byte[] finish() {
    close(root);
    return xml.toString().getBytes(UTF_8);
  }

  private void element(String name, Object value) {
    open(name);
    if (value instanceof ActionResult result) {
      result.members().forEach(this::member);
    } else {
      text(value.toString());
    }
    close(name);
  }

  private void member(ActionResult.Member member) {
    switch (member) {
      case ActionResult.Single(String name, Object value) -> element(name, value);
      case ActionResult.Items(CollectionShape shape, List<?> items) ->
          collection(shape, name -> items.forEach(item -> element(name, item)));
      case ActionResult.Entries(CollectionShape shape, Map<String, ?> entries) ->
          collection(
              shape,
              name ->
                  entries.forEach((key, value) -> {
                    open(name);
                    element(shape.key(), key);
                    element(shape.value(), value);
                    close(name);
                  }));
    }
  }

  /** Passes the name of the items to the writer, inside their parent if the shape has one. */
  private void collection(CollectionShape shape, Consumer<String> writer) {
    int dot = shape.query().indexOf('.');
    if (dot < 0) {
      writer.accept(shape.query());
    } else {
      open(shape.query().substring(0, dot));
      writer.accept(shape.query().substring(dot + 1));
      close(shape.query().substring(0, dot));
    }
  }

  private void text(String text) {
    for (int i = 0; i < text.length(); ) {
      int c = text.codePointAt(i);
      i += Character.charCount(c);
      switch (c) {
        case '<' -> xml.append("&lt;");
        case '>' -> xml.append("&gt;");
        case '&' -> xml.append("&amp;");
        case '\r' -> xml.append("&#xD;"); // A parser would turn it into a line feed.
        default -> xml.appendCodePoint(AwsText.isAllowed(c) ? c : REPLACEMENT);
      }
    }
  }

  private void open(String name) {
    xml.append('<').append(name).append('>');
  }

  private void close(String name) {
    xml.append("</").append(name).append('>');
  }
}
