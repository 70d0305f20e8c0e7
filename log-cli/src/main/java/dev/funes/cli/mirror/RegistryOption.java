package dev.funes.cli.mirror;

import dev.funes.mirror.RegistrySource;
import java.net.URI;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The option that names the source's schema registry. */
final class RegistryOption {
  @Option(
      names = "--from-registry",
      paramLabel = "URL",
      converter = UrlConverter.class,
      description = "Also copy the schemas of this registry, with their ids.")
  private @Nullable URI url;

  @Nullable URI url() {
    return url;
  }

  static final class UrlConverter implements ITypeConverter<URI> {
    @Override
    public URI convert(String text) {
      try {
        return RegistrySource.parseUrl(text);
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(String.valueOf(e.getMessage()));
      }
    }
  }
}
