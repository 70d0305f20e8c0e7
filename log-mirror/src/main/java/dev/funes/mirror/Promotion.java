package dev.funes.mirror;

import dev.funes.client.FunesException;
import dev.funes.client.GroupInfo;
import dev.funes.client.MirrorAdmin;
import dev.funes.client.MirrorInfo;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Makes mirrors writable after checking that they are complete. */
public final class Promotion {
  private final KafkaSource source;
  private final MirrorTarget target;
  private final Notices notices;

  public Promotion(KafkaSource source, MirrorTarget target, Consumer<String> output) {
    this.source = source;
    this.target = target;
    this.notices = new Notices(output);
  }

  /**
   * Throws {@link MirrorException}, and promotes no topic, if anything is missing. Safe to repeat.
   *
   * @param names the source topics that must exist here
   */
  public void promote(List<MirrorInfo> mirrors, Pattern names, @Nullable RegistrySource registry) {
    mirrors.forEach(source::requireSourceOf);
    MirrorAdmin admin = target.admin().mirrors();
    try {
      for (String name : missingTopics(names)) {
        notices.problem(
            "topic " + name + " is not copied yet; copy it, or leave it out with --topics");
      }
      if (registry != null) {
        new SchemaCopier(registry, target.admin().schemas(), notices).copy();
      }
      new TopicCopier(source, target, notices)
          .follow(mirrors, source.describe(mirrors.stream().map(MirrorInfo::topic).toList()));
      List<PartitionState> states = requireComplete(mirrors);
      try (PairedReader reader = new PairedReader(source, target)) {
        states.forEach(state -> check(state, reader.divergence(state)));
      }
      requireNoProblem();
      // A copier could otherwise replace the final group offsets with ones that it read earlier.
      mirrors.forEach(admin::fence);
      copyGroups(mirrors, states);
      if (!ends(requireComplete(mirrors)).equals(ends(states))) {
        throw new MirrorException(
            "no topic was promoted, because the source is still being written to");
      }
    } catch (FunesException | MirrorException e) {
      try {
        mirrors.forEach(admin::unfence);
      } catch (FunesException second) {
        e.addSuppressed(second);
        notices.note("some mirrors may stay fenced until this command runs again");
      }
      throw e;
    }
    mirrors.forEach(admin::release);
  }

  /** Returns the matching topics of the source that do not exist here, sorted by name. */
  private List<String> missingTopics(Pattern names) {
    Set<String> present = target.topics().keySet();
    return source.topicNames().stream()
        .filter(names.asMatchPredicate())
        .filter(name -> !present.contains(name))
        .sorted()
        .toList();
  }

  /**
   * Names the groups that will not continue where they would in the source, such as deleted ones.
   */
  private void copyGroups(List<MirrorInfo> mirrors, List<PartitionState> states) {
    GroupCopier groups = new GroupCopier(source, target.admin().mirrors(), notices);
    groups.copy(states, true);
    Set<String> topics = mirrors.stream().map(MirrorInfo::topic).collect(Collectors.toSet());
    for (GroupInfo group : target.admin().listGroups()) {
      if (!groups.hasCopied(group.name())
          && target.admin().committedOffsets(group.name()).stream()
              .anyMatch(each -> topics.contains(each.partition().topic()))) {
        notices.note(
            "check group " + group.name() + ": its offsets here are not the source's current ones");
      }
    }
  }

  private List<PartitionState> requireComplete(List<MirrorInfo> mirrors) {
    List<PartitionState> states = PartitionState.readAll(source, target, mirrors);
    states.forEach(state -> check(state, missing(state)));
    requireNoProblem();
    return states;
  }

  private static @Nullable String missing(PartitionState state) {
    String problem = state.defect();
    KafkaSource.Extent extent = state.source();
    if (problem != null || extent == null || extent.end() == state.end()) {
      return problem;
    }
    return extent.stable() <= state.end()
        ? "the source has an open transaction at offset " + extent.stable()
        : "the offsets %d to %d are not copied yet; stop the producers, and let 'funes mirror run' catch up"
            .formatted(state.end(), extent.end() - 1);
  }

  private static List<Long> ends(List<PartitionState> states) {
    return states.stream().map(PartitionState::end).toList();
  }

  private void check(PartitionState state, @Nullable String problem) {
    if (problem != null) {
      notices.problem(state.partition() + ": " + problem);
    }
  }

  private void requireNoProblem() {
    if (!notices.problems().isEmpty()) {
      throw new MirrorException("no topic was promoted, because the copy is not complete");
    }
  }
}
