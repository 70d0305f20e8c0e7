package dev.funes.server.definitions;

import dev.funes.broker.Broker;
import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.PrintableText;
import dev.funes.broker.RequestContext;
import dev.funes.broker.dependants.Reference;
import dev.funes.broker.dependants.ReferenceGraph;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.proto.v1.AffectedReference;
import dev.funes.proto.v1.ApplyDefinitionsResponse;
import dev.funes.proto.v1.AssessChangesRequest;
import dev.funes.proto.v1.AssessChangesResponse;
import dev.funes.proto.v1.AssessedChange;
import dev.funes.proto.v1.DefinitionChange;
import dev.funes.server.config.ConfigSection;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The changes that a file calls for, and the steps that make them. Not thread-safe. */
final class Plan {
  /** A gRPC status must fit in the trailers. */
  private static final int MESSAGE_LENGTH_MAX = 800;

  /** Steps run in this order, and within a phase in the order in which they were added. */
  enum Phase {
    VIRTUAL_HOSTS,
    SCHEMAS,
    TOPICS,
    EXCHANGES,
    QUEUES_WITH_TOPICS,
    QUEUES,
    SETTINGS,
    BINDINGS,
    /**
     * After the bindings, because an altered queue or a policy may forward dead letters at once.
     */
    DEAD_LETTER_EXCHANGES,
    POLICIES,
    /** A lower limit must not drop messages before a policy has given them a place to go. */
    SETTINGS_UNDER_POLICIES,
    UNBINDINGS,
    QUEUE_DELETIONS,
    QUEUE_DELETIONS_WITH_TOPICS,
    EXCHANGE_DELETIONS,
    TOPIC_DELETIONS,
    SCHEMA_DELETIONS,
    REGISTRY_LOCK,
    QUOTAS,
    USERS,
    /** Last, so that the other steps run with the permissions that were checked. */
    ACCESS_RULES
  }

  private record Step(Phase phase, String place, Runnable action) {}

  private final String file;
  private final boolean isReviewed;
  private final Set<String> warnings = new LinkedHashSet<>();
  private final List<DefinitionChange> changes = new ArrayList<>();
  private final Set<String> notes = new LinkedHashSet<>();
  private final List<Step> steps = new ArrayList<>();
  private final AssessChangesRequest.Builder assessed = AssessChangesRequest.newBuilder();
  private Supplier<ReferenceGraph> routes = ReferenceGraph::new;
  private String place = "";

  Plan(String file, boolean isReviewed) {
    this.file = file;
    this.isReviewed = isReviewed;
  }

  /** True if the user can read the changes and notes before the steps run. */
  boolean isReviewed() {
    return isReviewed;
  }

  static BrokerException invalid(String message) {
    return new BrokerException(BrokerErrors.invalid("file", printable(message)));
  }

  /**
   * Runs planning work. Its errors, and those of its steps, name the subject and the line unless
   * that is 0.
   */
  void at(int line, String subject, Runnable work) {
    place = file + (line == 0 ? "" : ":" + line) + ": " + subject + ": ";
    try {
      work.run();
    } catch (BrokerException e) {
      throw located(place, e, "");
    }
  }

  /** Names the entry by its position too, because RabbitMQ exports a single line. */
  void at(ConfigSection entry, Runnable work) {
    at(entry.mapping().line(), entry.path().isEmpty() ? "top level" : entry.path(), work);
  }

  /** Lists a change for the user. */
  void change(String action, String kind, String name, List<String> details) {
    changes.add(
        DefinitionChange.newBuilder()
            .setAction(action)
            .setKind(kind)
            .setName(name)
            .addAllDetails(details)
            .build());
  }

  <T> void step(Phase phase, Supplier<CompletableFuture<T>> call) {
    steps.add(new Step(phase, place, () -> ClusterAccess.await(call)));
  }

  /** Sets the exchanges and bindings with which the impact is computed. */
  void routeWith(Supplier<ReferenceGraph> graph) {
    routes = graph;
  }

  /** Adds a change to those whose impact is computed. */
  void assess(AssessedChange.Builder change) {
    assessed.addChanges(change);
  }

  /**
   * Of the references, only bindings are kept: planning has checked the others against the whole
   * file.
   */
  AssessChangesResponse impact(Broker broker, RequestContext context) {
    if (assessed.getChangesCount() == 0) {
      return AssessChangesResponse.getDefaultInstance();
    }
    ReferenceGraph graph = routes.get();
    var impact = AssessChangesResponse.newBuilder();
    ClusterAccess.await(() ->
        broker
            .impact()
            .assess(context, assessed.build(), graph::mayDropDeadLetters)
            .thenAccept(impact::mergeFrom));
    List<AffectedReference> bindings =
        impact.getReferencesList().stream()
            .filter(each -> each.getRelation().equals(Reference.Relation.BINDING.label()))
            .toList();
    return impact.clearReferences().addAllReferences(bindings).build();
  }

  void requireNoLoss(AssessChangesResponse impact) {
    if (impact.getLossesCount() > 0 || impact.getIncomplete()) {
      String reason =
          impact.getLossesCount() > 0
              ? impact.getLosses(0).getDescription()
              : String.join("; ", impact.getNotesList());
      throw invalid(
          "%s: nothing was applied: %s; 'funes apply --allow-data-loss' accepts that"
              .formatted(file, reason));
    }
  }

  /**
   * Leaves out something of RabbitMQ's that applications may rely on. Without a review, that is an
   * error.
   */
  void skip(ConfigSection entry, String what, String reason) {
    skip(entry, what, BrokerErrors.invalid("file", reason));
  }

  void skip(ConfigSection entry, String what, BrokerError reason) {
    if (!isReviewed) {
      throw rejected(what, reason);
    }
    note(leftOut(entry, what, reason.message()));
  }

  static BrokerException rejected(String what, BrokerError reason) {
    return new BrokerException(
        BrokerErrors.of(reason.code(), what + " cannot be imported: " + reason.message()));
  }

  static String leftOut(ConfigSection entry, String what, String reason) {
    return "line %d: %s is not carried over: %s".formatted(entry.mapping().line(), what, reason);
  }

  /** Adds a note that calls for action, and is therefore reported without a review too. */
  void warn(String warning) {
    note(warning);
    warnings.add(printable(warning));
  }

  List<String> warnings() {
    return List.copyOf(warnings);
  }

  void note(String note) {
    notes.add(printable(note));
  }

  ApplyDefinitionsResponse response() {
    List<String> texts =
        changes.stream()
            .flatMap(each ->
                Stream.of(
                    each.getAction(),
                    each.getKind(),
                    each.getName(),
                    String.join("\n", each.getDetailsList())))
            .toList();
    return ApplyDefinitionsResponse.newBuilder()
        .addAllChanges(changes)
        .addAllNotes(notes)
        .setDigest(ResourceNames.hash(texts))
        .build();
  }

  /** Stops at the first failure, and reports each step that has succeeded. */
  void run(BooleanSupplier cancelled, Runnable onStep) {
    steps.sort(Comparator.comparing(Step::phase));
    for (int i = 0; i < steps.size() && !cancelled.getAsBoolean(); i++) {
      try {
        steps.get(i).action().run();
      } catch (BrokerException e) {
        throw located(
            steps.get(i).place(),
            e,
            "; %d of %d steps were done, and applying the file again continues from there"
                .formatted(i, steps.size()));
      }
      onStep.run();
    }
  }

  private static BrokerException located(String place, BrokerException cause, String progress) {
    ErrorCode code = cause.error().code();
    // A transient code would tell the client that nothing has changed.
    boolean isPartial = !progress.isEmpty() && code.category() == ErrorCode.Category.TRANSIENT;
    return new BrokerException(
        BrokerErrors.of(
            isPartial ? ErrorCode.UNKNOWN_OUTCOME : code,
            printable(place + cause.error().message()) + progress));
  }

  private static String printable(String text) {
    return PrintableText.of(text, MESSAGE_LENGTH_MAX);
  }
}
