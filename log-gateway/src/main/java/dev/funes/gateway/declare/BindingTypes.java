package dev.funes.gateway.declare;

import dev.funes.gateway.ArgumentTable;
import dev.funes.gateway.GatewayLimits;
import dev.funes.proto.v1.Binding;
import java.util.List;

/**
 * Combines declarations of a binding that differ only in the types of their arguments, and so share
 * one catalog entry. A binding without types stands for all of them.
 */
final class BindingTypes {
  private static final int DECLARATIONS_MAX = 8;

  private BindingTypes() {}

  /** Returns the binding with the types of another declaration. */
  static Binding with(Binding current, Binding added) {
    if (current.getTypedArgumentsCount() == 0
        || added.getTypedArgumentsCount() == 0
        || others(current, added).size() < current.getTypedArgumentsCount()) {
      return current;
    }
    GatewayLimits.require(
        "the number of bindings that differ only in the types of their arguments",
        current.getTypedArgumentsCount() + 1L,
        DECLARATIONS_MAX);
    return current.toBuilder().addTypedArguments(added.getTypedArguments(0)).build();
  }

  /** Returns the types that remain without a declaration; none if the binding ends with it. */
  static List<String> others(Binding current, Binding removed) {
    if (removed.getTypedArgumentsCount() == 0) {
      return List.of();
    }
    var table = ArgumentTable.parse(removed.getTypedArguments(0));
    return current.getTypedArgumentsList().stream()
        .filter(each -> !ArgumentTable.parse(each).equals(table))
        .toList();
  }
}
