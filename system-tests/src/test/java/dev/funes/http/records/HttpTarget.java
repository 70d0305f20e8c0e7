package dev.funes.http.records;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.funes.fuzz.FuzzTarget;
import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.RequestTarget;
import dev.funes.record.TimeWindow;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The parts of an HTTP request. The first byte selects the part. */
public final class HttpTarget implements FuzzTarget {
  @Override
  public List<byte[]> seeds(Path node) {
    var seeds =
        new ArrayList<>(
            FuzzTarget.utf8(
                "/v1/a%20b?c=d+e&f",
                "<a b='c'>&amp;<![CDATA[d]]></a>",
                "2030-01-02 03:04:05+01:00",
                "-5m",
                "{\"records\":[{\"key_base64\":\"AA==\",\"value\":\"v\",\"partition\":0,\"headers\":[{\"name\":\"n\"}]}]}"));
    seeds.add(
        new ReadCursor(1, false, false, List.of(new OffsetSpan(1, 2, 3)), TimeWindow.of(4L, 5L))
            .encode());
    return seeds;
  }

  @Override
  public void parse(byte[] input) {
    if (input.length < Integer.BYTES) {
      return;
    }
    String text = new String(input, ISO_8859_1);
    try {
      switch (input[0]) {
        case '/' -> RequestTarget.parse(text);
        case '<' -> XmlSyntax.check(input, Optional.empty());
        case '{' ->
            BatchBody.records(
                BodyText.decode(input, ""), new NewRecord(null, 1, null, null, List.of()));
        default -> {
          var _ = QueryTimes.parse(text, 1);
          FuzzTarget.putChecksum(input, 0, Integer.BYTES, input.length);
          var _ = ReadCursor.decode(input);
          var _ = ReceiptCodec.parse("receipt", text);
        }
      }
    } catch (HttpProblem rejected) {
      // The response to a malformed request.
    }
  }
}
