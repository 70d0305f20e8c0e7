package dev.funes.aws.api;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The result of an action, or a structure in it. Not thread-safe. */
public final class ActionResult {
  /** One member. A value or item is a String, Long, Boolean or Result. */
  public sealed interface Member {}

  public record Single(String name, Object value) implements Member {}

  public record Items(CollectionShape shape, List<?> items) implements Member {}

  public record Entries(CollectionShape shape, Map<String, ?> entries) implements Member {}

  private final List<Member> members = new ArrayList<>();
  private final boolean present;

  public ActionResult() {
    this(true);
  }

  private ActionResult(boolean present) {
    this.present = present;
  }

  /** The result of an action that defines no output. Its XML has no result element. */
  public static ActionResult none() {
    return new ActionResult(false);
  }

  public ActionResult put(String name, String value) {
    return add(new Single(name, value));
  }

  public ActionResult put(String name, long value) {
    return add(new Single(name, value));
  }

  public ActionResult put(String name, boolean value) {
    return add(new Single(name, value));
  }

  /** Adds a list of strings or results. */
  public ActionResult put(CollectionShape list, List<?> items) {
    return add(new Items(list, items));
  }

  /** Adds a map whose values are strings or results. */
  public ActionResult put(CollectionShape map, Map<String, ?> entries) {
    return add(new Entries(map, entries));
  }

  public List<Member> members() {
    return members;
  }

  public boolean isPresent() {
    return present;
  }

  private ActionResult add(Member member) {
    members.add(member);
    return this;
  }
}
