package dev.funes.server.definitions;

import dev.funes.security.Role;
import dev.funes.server.definitions.AccessChange.Edit;
import dev.funes.server.definitions.AccessChange.RoleEdit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Orders the changes of rules and roles so that no state between them allows what both the first
 * and the last state deny. Where it can, it also keeps what both allow.
 *
 * <p>A change waits for those that it {@linkplain AccessChange#mustFollow must} or {@linkplain
 * AccessChange#shouldFollow should} follow. If changes wait for each other, a role goes through an
 * intermediate state. Each step allows only what the state before it or the last state allows, so
 * the guarantee also covers a second attempt after a failure. Used for one request.
 */
final class AccessOrder {
  /**
   * @param mayInterrupt true if the step may deny what the first and the last state allow
   */
  record Step(Edit edit, boolean mayInterrupt) {}

  /** A change that is still to be made, and those of the others that it waits for. */
  private static final class Pending {
    final AccessChange change;
    final Set<Pending> required = new HashSet<>();
    final Set<Pending> preferred = new HashSet<>();

    Pending(AccessChange change) {
      this.change = change;
    }

    void compareWith(Pending other) {
      if (change.mustFollow(other.change)) {
        required.add(other);
      } else if (change.shouldFollow(other.change)) {
        preferred.add(other);
      }
    }
  }

  private final List<Pending> pending = new ArrayList<>();
  private final List<Step> steps = new ArrayList<>();

  private AccessOrder() {}

  /** Each role may occur once. The intermediate state of a role may exceed its limits. */
  static List<Step> of(List<Edit> edits) {
    List<AccessChange> changes =
        edits.stream()
            .map(AccessChange::new)
            .sorted(Comparator.comparingInt(AccessChange::rank))
            .toList();
    AccessOrder order = new AccessOrder();
    changes.reversed().forEach(order::addFirst);
    while (!order.pending.isEmpty()) {
      order.takeStep();
    }
    return order.steps;
  }

  private void takeStep() {
    if (!takeFirst(each -> each.required.isEmpty() && each.preferred.isEmpty())
        && !takeHarmlessPart()
        && !takeFirst(each -> each.required.isEmpty())) {
      Pending role = inCycle();
      takePart(role, RoleStages.restricted((RoleEdit) role.change.edit()), true);
    }
  }

  private boolean takeFirst(Predicate<Pending> isReady) {
    for (Pending each : pending) {
      if (isReady.test(each)) {
        steps.add(new Step(each.change.edit(), !each.preferred.isEmpty()));
        remove(each);
        return true;
      }
    }
    return false;
  }

  private boolean takeHarmlessPart() {
    for (Pending each : pending) {
      if (each.change.edit() instanceof RoleEdit edit) {
        Role stage = RoleStages.next(edit);
        if (stage != null && isReady(new RoleEdit(edit.before(), stage), each)) {
          takePart(each, stage, false);
          return true;
        }
      }
    }
    return false;
  }

  private boolean isReady(RoleEdit part, Pending whole) {
    AccessChange change = new AccessChange(part);
    return whole.required.stream().noneMatch(other -> waits(change, other))
        && whole.preferred.stream().noneMatch(other -> waits(change, other));
  }

  private static boolean waits(AccessChange change, Pending other) {
    return change.mustFollow(other.change) || change.shouldFollow(other.change);
  }

  /**
   * Returns a change that indirectly must follow itself. It is that of a role, because it both
   * restricts and extends access.
   */
  private Pending inCycle() {
    Set<Pending> seen = new HashSet<>();
    Pending current = pending.getFirst();
    while (seen.add(current)) {
      current = pending.stream().filter(current.required::contains).findFirst().orElseThrow();
    }
    return current;
  }

  private void takePart(Pending whole, Role stage, boolean mayInterrupt) {
    RoleEdit edit = (RoleEdit) whole.change.edit();
    steps.add(new Step(new RoleEdit(edit.before(), stage), mayInterrupt));
    remove(whole);
    addFirst(new AccessChange(new RoleEdit(stage, edit.after())));
  }

  private void addFirst(AccessChange change) {
    Pending added = new Pending(change);
    for (Pending other : pending) {
      added.compareWith(other);
      other.compareWith(added);
    }
    pending.addFirst(added);
  }

  private void remove(Pending done) {
    pending.remove(done);
    for (Pending other : pending) {
      other.required.remove(done);
      other.preferred.remove(done);
    }
  }
}
