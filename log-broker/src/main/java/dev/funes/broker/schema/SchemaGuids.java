package dev.funes.broker.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKind;
import dev.funes.proto.v1.RegisterSchemaResponse;
import dev.funes.proto.v1.RegistryMode;
import dev.funes.proto.v1.Schema;
import dev.funes.proto.v1.StoredSchema;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The GUIDs by which record headers name schemas (ADR 134). Every schema has a derived one: its id
 * and a hash of its content. An import may add the one that another registry gave it.
 */
record SchemaGuids(RegistrySnapshot registry) {
  private static final Pattern FORM =
      Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

  /** The GUID that clients get for an existing id. */
  String of(int id) {
    String imported = imported(id);
    return imported.isEmpty() ? derived(id, registry.stored(id)) : imported;
  }

  /** Empty unless an import has given the schema a GUID. */
  String imported(int id) {
    CatalogEntry entry = registry.catalog().get(RegistrySnapshot.key("guid-of", id));
    return entry == null ? "" : new String(entry.value(), UTF_8);
  }

  /** The schema of an existing id, for a response. */
  Schema schema(int id) {
    return registry.schema(id).toBuilder().setGuid(of(id)).build();
  }

  /** Several ids have one GUID only if their schemas are equal. */
  List<Integer> ids(String guid) {
    if (!FORM.matcher(guid).matches()) {
      return List.of();
    }
    String prefix = "guid/" + guid.toLowerCase(Locale.ROOT) + "/";
    List<Integer> ids = new ArrayList<>();
    int own = HexFormat.fromHexDigits(guid, 0, 8);
    if (registry.has(own) && derived(own, registry.stored(own)).equalsIgnoreCase(guid)) {
      ids.add(own);
    }
    registry
        .catalog()
        .scan(CatalogKind.SCHEMA, prefix)
        .forEach(entry -> ids.add(Integer.valueOf(entry.name().substring(prefix.length()))));
    return List.copyOf(ids);
  }

  /** Records store the result, so it must never change. */
  String derived(int id, StoredSchema stored) {
    String content =
        String.join(
            "\n",
            stored.getDigest().isEmpty() ? registry.schema(id).getText() : stored.getDigest(),
            stored.getReferenceIdsList().stream()
                .sorted()
                .map(String::valueOf)
                .collect(Collectors.joining(",")),
            stored.getSchema().getMetadata(),
            stored.getSchema().getRuleSet());
    return HexFormat.of().toHexDigits(id)
        + UUID.nameUUIDFromBytes(content.getBytes(UTF_8)).toString().substring(8);
  }

  /**
   * Adds a GUID to the plan that imports a schema. Throws {@link BrokerException}.
   *
   * @param equalIds the ids of the stored schemas that equal it
   */
  RegistryPlan<RegisterSchemaResponse> assign(
      String given, List<Integer> equalIds, RegistryPlan<RegisterSchemaResponse> plan) {
    String guid = given.toLowerCase(Locale.ROOT);
    int id = plan.response().getVersion().getId();
    if (guid.isEmpty()
        || guid.equals(plan.response().getSchema().getGuid())
        || ids(guid).contains(id)) {
      return plan;
    }
    require(FORM.matcher(guid).matches(), "guid must have 32 hex digits in the form of a UUID");
    RegistrySettings.requireMode(
        RegistryMode.REGISTRY_MODE_IMPORT,
        "a schema with a GUID",
        plan.response().getVersion().getSubject(),
        registry);
    require(equalIds.containsAll(ids(guid)), "another schema has the GUID " + guid);
    require(
        imported(id).isEmpty(), "schema %d already has the GUID %s".formatted(id, imported(id)));
    CatalogChange change =
        SchemaEntries.putChild(
            plan.change(), id, RegistrySnapshot.key("guid-of", id), guid.getBytes(UTF_8));
    var response = plan.response().toBuilder();
    response.getSchemaBuilder().setGuid(guid);
    return new RegistryPlan<>(
        SchemaEntries.putChild(
            change, id, RegistrySnapshot.key("guid", guid + "/" + id), new byte[0]),
        plan.root(),
        response.build());
  }

  private static void require(boolean condition, String problem) {
    if (!condition) {
      throw new BrokerException(BrokerErrors.invalid("guid", problem));
    }
  }
}
