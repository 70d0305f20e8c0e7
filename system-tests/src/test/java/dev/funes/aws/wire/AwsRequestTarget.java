package dev.funes.aws.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.aws.api.ActionParams;
import dev.funes.aws.api.AwsException;
import dev.funes.aws.api.CollectionShape;
import dev.funes.aws.message.MessageAttributes;
import dev.funes.fuzz.FuzzTarget;
import java.nio.file.Path;
import java.util.List;

/** The body of an SQS or SNS request: JSON if it starts with a brace, and otherwise a form. */
public final class AwsRequestTarget implements FuzzTarget {
  @Override
  public List<byte[]> seeds(Path node) {
    return List.of(
        """
        {"Names":["a"],"Tags":{"k":"v"},"E":[{"A":{"n":{"DataType":"Number","StringValue":"1e3"}}}]}\
        """
            .getBytes(UTF_8),
        "Name.1=a+%C3%A9&Tag.1.K=k&Tag.1.V=v&E.1.A.1.K=n&E.1.A.1.V.DataType=Binary&E.1.A.1.V.BinaryValue=AA%3D%3D"
            .getBytes(UTF_8));
  }

  @Override
  public void parse(byte[] input) {
    try {
      ActionParams params =
          input.length > 0 && input[0] == '{'
              ? JsonParams.parse(input)
              : QueryParams.parse("", input);
      var _ = params.texts(CollectionShape.list("Names", "Name"));
      var _ = params.textMap(CollectionShape.map("Tags", "Tag", "K", "V"));
      for (ActionParams entry : params.structures(CollectionShape.list("E", "E"))) {
        var _ =
            MessageAttributes.read(entry.structureMap(CollectionShape.map("A", "A", "K", "V")))
                .md5();
      }
    } catch (AwsException rejected) {
      // The response to a malformed request.
    }
  }
}
