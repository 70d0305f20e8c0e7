package dev.funes.aws.api;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The parameters of a request, or of a structure in it. A parameter of the wrong type throws {@link
 * AwsException}. Lists and maps keep the request's order, and are empty if they are absent.
 */
public interface ActionParams {
  Optional<String> text(String name);

  List<String> texts(CollectionShape list);

  List<ActionParams> structures(CollectionShape list);

  Map<String, String> textMap(CollectionShape map);

  Map<String, ActionParams> structureMap(CollectionShape map);

  /** Throws MissingParameter if the parameter is absent or empty. */
  default String required(String name) {
    return text(name).filter(text -> !text.isEmpty()).orElseThrow(() -> AwsException.missing(name));
  }

  /** Throws InvalidParameterValue unless the parameter is absent or within the bounds. */
  default OptionalInt integer(String name, int min, int max) {
    Optional<String> text = text(name);
    if (text.isEmpty()) {
      return OptionalInt.empty();
    }
    OptionalInt value = AwsText.integer(text.get(), min, max);
    if (value.isEmpty()) {
      throw AwsException.invalid(
          "%s must be an integer from %d to %d, was %s"
              .formatted(name, min, max, AwsText.quoted(text.get())));
    }
    return value;
  }
}
