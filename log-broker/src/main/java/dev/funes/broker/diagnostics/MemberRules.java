package dev.funes.broker.diagnostics;

import dev.funes.proto.v1.DescribeGroupResponse;
import dev.funes.proto.v1.GroupMember;
import dev.funes.proto.v1.GroupPartition;
import dev.funes.proto.v1.GroupState;
import dev.funes.proto.v1.Severity;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Finds the causes of lag in the state of a consumer group and of its members. */
final class MemberRules {
  /** A member with unread records should commit at least this often. */
  private static final long COMMIT_MILLIS_MAX = 30_000;

  private static final int MEMBERS_REPORTED_MAX = 5;

  private final GroupFacts facts;
  private final DescribeGroupResponse group;
  private final FindingCollector findings;
  private final long lag;

  MemberRules(GroupFacts facts, FindingCollector findings) {
    this.facts = facts;
    this.group = facts.group();
    this.findings = findings;
    this.lag = GroupFacts.lag(facts.partitions());
  }

  /** Reports why the whole group does not read. Returns false if it does read. */
  boolean reportIfStopped() {
    boolean isEmpty = group.getMembersCount() == 0 && !commitsWithoutMembers();
    if (group.getPaused()) {
      findings
          .add(
              facts.isBehind() ? Severity.SEVERITY_PROBLEM : Severity.SEVERITY_WARNING,
              "paused",
              "The group is paused, with " + FindingPhrases.count(lag, "unread record") + ".")
          .advice("Run 'funes group resume " + facts.argument() + "'.");
    }
    if (isEmpty) {
      noMembers();
    }
    return group.getPaused() || isEmpty;
  }

  /** Consumers that assign partitions to themselves commit without ever joining. */
  private boolean commitsWithoutMembers() {
    return group.getGeneration() == 0
        && GroupFacts.rate(facts.partitions()) > 0
        && facts.nowMillis() - GroupFacts.lastCommitMillis(facts.partitions())
            < GroupFacts.NORMAL_LAG_MILLIS;
  }

  private void noMembers() {
    if (lag == 0) {
      findings.ok("no-members", "The group has no members, and no known lag.");
      return;
    }
    findings
        .add(
            facts.isBehind() ? Severity.SEVERITY_PROBLEM : Severity.SEVERITY_WARNING,
            "no-members",
            "The group has no members, so nothing reads its "
                + FindingPhrases.count(lag, "unread record")
                + ".")
        .advice(
            "Start a consumer. If the group is no longer used, run 'funes group delete "
                + facts.argument()
                + "'.")
        .with(FindingFigures.millis("since the last commit", sinceCommit(facts.partitions())));
  }

  /** Reports members that hold up their partitions. */
  void reportMembers() {
    Map<String, List<GroupPartition>> owned =
        facts.partitions().stream().collect(Collectors.groupingBy(GroupPartition::getMemberId));
    int reported = 0;
    for (GroupMember member : group.getMembersList()) {
      List<GroupPartition> partitions = owned.get(member.getMemberId());
      if (partitions != null && reported < MEMBERS_REPORTED_MAX && report(member, partitions)) {
        reported++;
      }
    }
    if (group.getState() == GroupState.GROUP_STATE_REBALANCING) {
      findings
          .warning(
              "rebalancing",
              "The group is rebalancing. Partitions are not read while they move between members.")
          .advice(
              "A rebalance normally ends within seconds. If the generation keeps rising, look for members that restart or time out.")
          .with(FindingFigures.count("generation", group.getGeneration()));
    } else if (group.getState() == GroupState.GROUP_STATE_RESETTING) {
      findings.warning(
          "resetting",
          "The group's offsets are being reset. The members continue when all have released the affected partitions.");
    }
  }

  private boolean report(GroupMember member, List<GroupPartition> partitions) {
    List<GroupPartition> revoked = partitions.stream().filter(GroupPartition::getRevoking).toList();
    String kick =
        "'funes group kick %s %s'"
            .formatted(facts.argument(), FindingPhrases.argument(member.getMemberId(), "MEMBER"));
    FindingCollector.Draft finding;
    if (!member.getConnected()) {
      finding =
          findings
              .warning(
                  "member-disconnected",
                  "Member %s is disconnected, but keeps %s until its session times out."
                      .formatted(name(member), GroupFacts.names(partitions)))
              .advice("Restart the consumer, or reassign its partitions now with " + kick + ".");
    } else if (!revoked.isEmpty()) {
      finding =
          findings
              .add(
                  isStuck(member, partitions)
                      ? Severity.SEVERITY_PROBLEM
                      : Severity.SEVERITY_WARNING,
                  "member-not-releasing",
                  "The group is waiting for member %s to release %s. A member releases partitions when it next polls."
                      .formatted(name(member), GroupFacts.names(revoked)))
              .advice(
                  "The member is removed after its rebalance timeout. To remove it now, run "
                      + kick
                      + ".");
    } else if (isStuck(member, partitions)) {
      finding =
          findings
              .problem(
                  "member-not-committing",
                  "Member %s is connected, but has stopped committing progress on %s."
                      .formatted(
                          name(member),
                          GroupFacts.names(
                              partitions.stream().filter(GroupFacts::isBehind).toList())))
              .advice(
                  "Check whether the consumer is blocked or keeps failing on one record. To reassign its partitions, run "
                      + kick
                      + ".")
              .with(FindingFigures.millis("since the last commit", sinceCommit(partitions)));
    } else {
      return false;
    }
    finding.with(FindingFigures.records("lag of the member", GroupFacts.lag(partitions)));
    return true;
  }

  /** Some clients repeat the same commit, which shows in the rate but not in the commit time. */
  private boolean isStuck(GroupMember member, List<GroupPartition> partitions) {
    return partitions.stream().anyMatch(GroupFacts::isBehind)
        && partitions.stream().noneMatch(facts.transactions()::isStaged)
        && GroupFacts.lagMillis(partitions) > COMMIT_MILLIS_MAX
        && facts.nowMillis() - member.getJoinedMillis() > COMMIT_MILLIS_MAX
        && (sinceCommit(partitions) > COMMIT_MILLIS_MAX || GroupFacts.rate(partitions) == 0);
  }

  /** Reports lag on partitions that no member reads. Returns false if there is none. */
  boolean reportAbandoned() {
    if (group.getState() != GroupState.GROUP_STATE_STABLE) {
      return false;
    }
    List<GroupPartition> abandoned =
        facts.partitions().stream()
            .filter(each -> each.getMemberId().isEmpty() && GroupFacts.isBehind(each))
            .toList();
    if (!abandoned.isEmpty()) {
      findings
          .warning(
              "not-subscribed",
              "No member subscribes to "
                  + GroupFacts.names(abandoned)
                  + ", where the group has unread records.")
          .advice(
              "Subscribe a consumer to the topic. If the group no longer needs it, this lag does no harm.")
          .with(FindingFigures.records("lag without an owner", GroupFacts.lag(abandoned)));
    }
    return !abandoned.isEmpty();
  }

  /** Reports members that have nothing to read. */
  void reportIdle() {
    List<GroupPartition> owned =
        facts.partitions().stream().filter(each -> !each.getMemberId().isEmpty()).toList();
    // A member whose topics are hidden from the principal may well own partitions.
    long subscribers =
        group.getMembersList().stream().filter(each -> each.getTopicsCount() > 0).count();
    if (group.getState() == GroupState.GROUP_STATE_STABLE
        && !owned.isEmpty()
        && subscribers > owned.size()) {
      findings
          .add(
              facts.isBehind() ? Severity.SEVERITY_WARNING : Severity.SEVERITY_OK,
              "idle-members",
              "The group has %s for %s, so some members have nothing to read."
                  .formatted(
                      FindingPhrases.count(subscribers, "member"),
                      FindingPhrases.count(owned.size(), "partition")))
          .advice(
              "More members add no throughput. To use them, add partitions with 'funes topic alter'.")
          .with(FindingFigures.count("idle members", subscribers - owned.size()));
    }
  }

  private long sinceCommit(List<GroupPartition> partitions) {
    return Math.max(0, facts.nowMillis() - GroupFacts.lastCommitMillis(partitions));
  }

  static String name(GroupMember member) {
    return FindingPhrases.quoted(member.getMemberId())
        + (member.getHost().isEmpty() ? "" : " on " + member.getHost());
  }
}
