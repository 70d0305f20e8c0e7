package dev.funes.client;

import dev.funes.proto.v1.ChangePoliciesRequest;
import dev.funes.proto.v1.ListPoliciesRequest;
import dev.funes.proto.v1.PolicyServiceGrpc;
import java.util.Collection;
import java.util.List;

/**
 * Manages policies. Obtain it from {@link Admin#policies}. A change can expire or drop messages at
 * once; {@link Admin#assess} tells beforehand. Thread-safe.
 */
public final class PolicyAdmin {

  private final UnaryCalls calls;

  PolicyAdmin(UnaryCalls calls) {
    this.calls = calls;
  }

  /** Returns the policies and operator policies, sorted by virtual host, kind and name. */
  public List<Policy> list() {
    return calls
        .callSlow(
            PolicyServiceGrpc.getListPoliciesMethod(), ListPoliciesRequest.getDefaultInstance())
        .getPoliciesList()
        .stream()
        .map(Policy::new)
        .toList();
  }

  /** Creates or replaces policies, atomically. */
  public void set(Policy... policies) {
    calls.callSlow(PolicyServiceGrpc.getChangePoliciesMethod(), setting(List.of(policies)));
  }

  /** Deletes a policy or an operator policy. Returns false if it does not exist. */
  public boolean delete(String virtualHost, String name, boolean operator) {
    return calls
            .callOnce(
                PolicyServiceGrpc.getChangePoliciesMethod(), deletion(virtualHost, name, operator))
            .getDeleted()
        > 0;
  }

  static ChangePoliciesRequest setting(Collection<Policy> policies) {
    ChangePoliciesRequest.Builder request = ChangePoliciesRequest.newBuilder();
    policies.forEach(each -> request.addSet(each.message));
    return request.build();
  }

  static ChangePoliciesRequest deletion(String virtualHost, String name, boolean operator) {
    ChangePoliciesRequest.Builder request = ChangePoliciesRequest.newBuilder();
    request.addDeleteBuilder().setVirtualHost(virtualHost).setName(name).setOperator(operator);
    return request.build();
  }
}
