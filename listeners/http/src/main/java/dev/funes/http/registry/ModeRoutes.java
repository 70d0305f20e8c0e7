package dev.funes.http.registry;

import static dev.funes.http.registry.RegistryRoutes.json;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.SchemaApi;
import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.HttpRoute;
import dev.funes.http.web.WebRequest;
import dev.funes.proto.v1.GetRegistryModeRequest;
import dev.funes.proto.v1.GetRegistryModeResponse;
import dev.funes.proto.v1.RegistryMode;
import dev.funes.proto.v1.SetRegistryModeRequest;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The routes under {@code /mode}. */
record ModeRoutes(SchemaApi schemas) {
  private static final String SUBJECT = "/mode/{subject}";
  private static final String PREFIX = "REGISTRY_MODE_";
  private static final List<String> NAMES =
      List.of("READWRITE", "READONLY", "READONLY_OVERRIDE", "IMPORT");

  /** The broker's subject for the default. */
  private static final String DEFAULT = "";

  @JsonIgnoreProperties(ignoreUnknown = true)
  record Mode(@Nullable String mode) {}

  List<HttpRoute> routes() {
    return List.of(
        HttpRoute.get("/mode", json(request -> get(request, DEFAULT))),
        HttpRoute.put("/mode", json(request -> put(request, DEFAULT))),
        HttpRoute.delete("/mode", json(request -> delete(request, DEFAULT))),
        HttpRoute.get(SUBJECT, json(request -> get(request, RegistryParameters.subject(request)))),
        HttpRoute.put(SUBJECT, json(request -> put(request, RegistryParameters.subject(request)))),
        HttpRoute.delete(
            SUBJECT, json(request -> delete(request, RegistryParameters.subject(request)))));
  }

  private Mode get(WebRequest request, String subject) {
    var get = GetRegistryModeRequest.newBuilder().setSubject(subject).build();
    GetRegistryModeResponse found = request.call(() -> schemas.mode(request.context(), get));
    if (found.getInherited()
        && request.query("defaultToGlobal").isPresent()
        && !RegistryParameters.flag(request, "defaultToGlobal")) {
      throw noOwnMode(RegistryErrors.NO_MODE, subject);
    }
    return body(found.getMode());
  }

  private Mode put(WebRequest request, String subject) {
    String name =
        Objects.requireNonNullElse(request.json(Mode.class).mode(), "").toUpperCase(Locale.ROOT);
    if (!NAMES.contains(name)) {
      throw new HttpProblem(
          422,
          RegistryErrors.UNKNOWN_MODE,
          "mode must be one of " + String.join(", ", NAMES),
          "mode",
          0);
    }
    replace(request, subject, RegistryMode.valueOf(PREFIX + name));
    return new Mode(name);
  }

  private Mode delete(WebRequest request, String subject) {
    RegistryMode previous = replace(request, subject, RegistryMode.REGISTRY_MODE_UNSPECIFIED);
    if (previous == RegistryMode.REGISTRY_MODE_UNSPECIFIED) {
      throw noOwnMode(ErrorCode.UNKNOWN_SUBJECT.name(), subject);
    }
    return body(previous);
  }

  private RegistryMode replace(WebRequest request, String subject, RegistryMode mode) {
    var set =
        SetRegistryModeRequest.newBuilder()
            .setSubject(subject)
            .setMode(mode)
            .setForce(RegistryParameters.flag(request, "force"))
            .build();
    return request.call(() -> schemas.setMode(request.context(), set)).getPrevious();
  }

  private static Mode body(RegistryMode mode) {
    return new Mode(mode.name().replace(PREFIX, ""));
  }

  private static HttpProblem noOwnMode(String code, String subject) {
    return new HttpProblem(
        404, code, "subject " + subject + " has no mode of its own", "subject", 0);
  }
}
