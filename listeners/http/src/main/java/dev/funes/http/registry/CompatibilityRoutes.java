package dev.funes.http.registry;

import static dev.funes.http.registry.RegistryRoutes.json;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.SchemaApi;
import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.HttpRoute;
import dev.funes.http.web.InputChecks;
import dev.funes.http.web.WebRequest;
import dev.funes.proto.v1.CheckSchemaRequest;
import dev.funes.proto.v1.Compatibility;
import dev.funes.proto.v1.GetCompatibilityRequest;
import dev.funes.proto.v1.GetCompatibilityResponse;
import dev.funes.proto.v1.SetCompatibilityRequest;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The routes under {@code /config} and {@code /compatibility}. */
record CompatibilityRoutes(SchemaApi schemas) {
  private static final String CONFIG = "/config/{subject}";
  private static final String CHECK = "/compatibility/subjects/{subject}/versions";

  /** The broker's subject for the default. */
  private static final String DEFAULT = "";

  private static final Compatibility UNSET = Compatibility.COMPATIBILITY_UNSPECIFIED;
  private static final List<Compatibility> MODES =
      Stream.of(Compatibility.values())
          .filter(each -> each != UNSET && each != Compatibility.UNRECOGNIZED)
          .toList();

  @JsonIgnoreProperties(ignoreUnknown = true)
  record Config(
      @Nullable String compatibility,
      @Nullable Boolean normalize,
      @Nullable JsonNode alias,
      @Nullable JsonNode compatibilityGroup,
      @Nullable JsonNode defaultMetadata,
      @Nullable JsonNode overrideMetadata,
      @Nullable JsonNode defaultRuleSet,
      @Nullable JsonNode overrideRuleSet) {}

  private record Level(String compatibilityLevel) {}

  @JsonInclude(JsonInclude.Include.NON_NULL)
  private record Verdict(
      @JsonProperty("is_compatible") boolean compatible, @Nullable List<String> messages) {}

  List<HttpRoute> routes() {
    return List.of(
        HttpRoute.get("/config", json(request -> get(request, DEFAULT))),
        HttpRoute.put("/config", json(request -> put(request, DEFAULT))),
        HttpRoute.delete("/config", json(request -> delete(request, DEFAULT))),
        HttpRoute.get(CONFIG, json(request -> get(request, RegistryParameters.subject(request)))),
        HttpRoute.put(CONFIG, json(request -> put(request, RegistryParameters.subject(request)))),
        HttpRoute.delete(
            CONFIG, json(request -> delete(request, RegistryParameters.subject(request)))),
        HttpRoute.post(CHECK, json(request -> check(request, CheckSchemaRequest.newBuilder()))),
        HttpRoute.post(CHECK + "/{version}", json(this::checkVersion)));
  }

  private Level get(WebRequest request, String subject) {
    var get = GetCompatibilityRequest.newBuilder().setSubject(subject).build();
    GetCompatibilityResponse found =
        request.call(() -> schemas.compatibility(request.context(), get));
    if (found.getInherited() && !RegistryParameters.flag(request, "defaultToGlobal")) {
      throw noOwnMode(RegistryErrors.NO_COMPATIBILITY, subject);
    }
    return new Level(name(found.getCompatibility()));
  }

  private Map<String, Object> put(WebRequest request, String subject) {
    Config config = request.json(Config.class);
    SchemaBody.requireEmpty("alias", config.alias());
    SchemaBody.requireEmpty("compatibilityGroup", config.compatibilityGroup());
    SchemaBody.requireEmpty("defaultMetadata", config.defaultMetadata());
    SchemaBody.requireEmpty("overrideMetadata", config.overrideMetadata());
    SchemaBody.requireEmpty("defaultRuleSet", config.defaultRuleSet());
    SchemaBody.requireEmpty("overrideRuleSet", config.overrideRuleSet());
    if (config.compatibility() == null && config.normalize() != null) {
      // Schemas are always normalized, so there is nothing to store.
      return Map.of("normalize", true);
    }
    Compatibility mode = mode(InputChecks.required("compatibility", config.compatibility()));
    replace(request, subject, mode);
    return Map.of("compatibility", name(mode));
  }

  private Level delete(WebRequest request, String subject) {
    Compatibility previous = replace(request, subject, UNSET);
    if (previous == UNSET && !subject.equals(DEFAULT)) {
      throw noOwnMode(ErrorCode.UNKNOWN_SUBJECT.name(), subject);
    }
    return new Level(name(previous == UNSET ? Compatibility.COMPATIBILITY_BACKWARD : previous));
  }

  private Compatibility replace(WebRequest request, String subject, Compatibility mode) {
    var set = SetCompatibilityRequest.newBuilder().setSubject(subject).setCompatibility(mode);
    return request
        .call(() -> schemas.setCompatibility(request.context(), set.build()))
        .getPrevious();
  }

  /** Build tools check against the latest version before the subject has its first one. */
  private Verdict checkVersion(WebRequest request) {
    int version = RegistryParameters.version(request);
    try {
      return check(request, CheckSchemaRequest.newBuilder().setVersion(version));
    } catch (BrokerException e) {
      if (version != RegistryParameters.LATEST || e.error().code() != ErrorCode.UNKNOWN_SUBJECT) {
        throw e;
      }
      return check(request, CheckSchemaRequest.newBuilder());
    }
  }

  private Verdict check(WebRequest request, CheckSchemaRequest.Builder check) {
    check
        .setSubject(RegistryParameters.subject(request))
        .setSchema(request.json(SchemaBody.class).toSchema());
    List<String> problems =
        request.call(() -> schemas.check(request.context(), check.build())).getProblemsList();
    return new Verdict(
        problems.isEmpty(), RegistryParameters.flag(request, "verbose") ? problems : null);
  }

  private static Compatibility mode(String text) {
    for (Compatibility mode : MODES) {
      if (name(mode).equalsIgnoreCase(text)) {
        return mode;
      }
    }
    String names = String.join(", ", MODES.stream().map(CompatibilityRoutes::name).toList());
    throw HttpProblem.invalid(
        "compatibility", "compatibility must be one of %s, was '%s'".formatted(names, text));
  }

  private static String name(Compatibility mode) {
    return mode.name().replace("COMPATIBILITY_", "");
  }

  private static HttpProblem noOwnMode(String code, String subject) {
    return new HttpProblem(
        404, code, "subject " + subject + " has no compatibility mode of its own", "subject", 0);
  }
}
