package dev.funes.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class FilterPolicyTest {
  @Test
  void valuesMatchByTypeAndContent() {
    matches(
        "{'a':['x',5,true,null]}",
        "{'a':'x'}",
        "{'a':5.0}",
        "{'a':true}",
        "{'a':null}",
        "{'a':['y','x']}");
    misses(
        "{'a':['x',5,true,null]}",
        "{'a':'X'}",
        "{'a':'5'}",
        "{'a':'true'}",
        "{}",
        "{'a':[]}",
        "{'a':{'b':'x'}}");
  }

  @Test
  void allKeysAndOneAlternativeMustMatch() {
    String policy = "{'a':[1],'$or':[{'b':[2]},{'c':[3],'d':[4]}]}";
    matches(policy, "{'a':1,'b':2}", "{'a':1,'c':3,'d':4}");
    misses(policy, "{'b':2}", "{'a':1,'c':3}");
  }

  @Test
  void dotsAndNestingAreTheSame() {
    for (String policy :
        new String[] {"{'a.b.c':[1]}", "{'a':{'b.c':[1]}}", "{'a':{'b':{'c':[1]}}}"}) {
      matches(
          policy,
          "{'a':{'b':{'c':1}}}",
          "{'a.b.c':1}",
          "{'a':[{'b.c':1}]}",
          "{'a':2,'a.b':{'c':1}}",
          "{'a':{'b':{'c':2}},'a.b.c':1}");
      misses(policy, "{'a':{'b':1}}", "{'a.b.c':2}", "{'" + ".".repeat(40_000) + "':1}");
    }
  }

  @Test
  void textOperators() {
    String policy =
        "{'a':[{'prefix':'ab'},{'suffix':'.png'},{'equals-ignore-case':'Tea'},{'wildcard':'x*y*yz'}]}";
    matches(
        policy, "{'a':'abc'}", "{'a':'i.png'}", "{'a':'tEA'}", "{'a':'xyyz'}", "{'a':'x1y2yz'}");
    misses(policy, "{'a':'cab'}", "{'a':'xyz'}", "{'a':1}", "{}");
    matches(
        "{'a':[{'cidr':'192.0.2.128/25'},{'cidr':'2001:db8::/32'}]}",
        "{'a':'192.0.2.200'}",
        "{'a':'2001:db8::1'}");
    misses(
        "{'a':[{'cidr':'192.0.2.128/25'}]}",
        "{'a':'192.0.2.127'}",
        "{'a':'name.example'}",
        "{'a':'999.0.2.1'}");
  }

  @Test
  void numbersCompareExactly() {
    String policy = "{'a':[{'numeric':['>',0,'<=',1.5e2]},{'numeric':['=',9007199254740993]}]}";
    matches(policy, "{'a':150}", "{'a':0.001}", "{'a':9007199254740993}");
    misses(
        policy,
        "{'a':0}",
        "{'a':150.01}",
        "{'a':'7'}",
        "{'a':9007199254740992}",
        "{'a':1e999999999}");
  }

  @Test
  void anythingButNeedsAValue() {
    matches("{'a':[{'anything-but':['x',1]}]}", "{'a':'y'}", "{'a':['x','y']}");
    misses("{'a':[{'anything-but':['x',1]}]}", "{'a':'x'}", "{'a':1.0}", "{}");
    matches("{'a':[{'anything-but':{'prefix':'x'}}]}", "{'a':'yx'}");
    misses("{'a':[{'anything-but':{'prefix':'x'}}]}", "{'a':'xy'}");
  }

  @Test
  void aBodyIsSearchedThroughNestedObjectsAndArrays() {
    String policy = "{'order':{'items':{'sku':['a'],'count':[2]}}}";
    matches(
        policy,
        "{'order':{'items':[{'sku':'b'},[{'sku':['a'],'count':2}]]}}",
        "\uFEFF{'order':{'items':{'sku':'a','count':2}}}\r\n");
    misses(
        policy, "{'order':{'items':[{'sku':'a','count':1},{'sku':'b','count':2}]}}", "{'order':1}");
    matches("{'a':{'b':[{'exists':false}]}}", "{}", "{'a':{}}", "{'a':[]}");
    misses(
        "{'a':{'b':[{'exists':false}]}}",
        "{'a':{'b':0}}",
        "not JSON",
        "[]",
        "",
        "{} {}",
        "{'c':" + "[".repeat(200) + "]".repeat(200) + "}");
  }

  @Test
  void anInvalidPolicyIsRejectedWithItsCause() {
    Map<String, String> causes = new HashMap<>();
    causes.put("{'a':", "not valid JSON");
    causes.put("{'a':[1],'a':[2]}", "Duplicate field");
    causes.put("[]", "objects with at least one key");
    causes.put("{'a':'x'}", "a list with at least one value in 'a'");
    causes.put("{'a':{'b':[1]}}", "nested object in 'a'");
    causes.put("{'a':[{'regex':'x'}]}", "'regex' is not an operator");
    causes.put("{'a':[{'numeric':['<',1,'>',0]}]}", "lower bound");
    causes.put("{'a':[{'cidr':'192.0.2.0/33'}]}", "address block");
    causes.put("{'a':[{'wildcard':'*a*b*c*'}]}", "3 asterisks");
    causes.put("{'$or':[{'a':[1]}]}", "at least two objects");
    causes.put("{'a':[1],'b':[1],'c':[1],'d':[1],'e':[1],'f':[1]}", "5 keys");
    causes.put("{'a':[1,2,3,4,5,6],'b':[1,2,3,4,5,6],'c':[1,2,3,4,5]}", "150 combinations");
    causes.put("{'a':['" + "x".repeat(8_192) + "']}", "8192 bytes");
    causes.forEach((policy, cause) ->
        assertThatThrownBy(() -> FilterPolicy.parse(policy.replace('\'', '"'), false))
            .isInstanceOf(GatewayException.class)
            .hasMessageContaining(cause));
  }

  @Test
  void thePoliciesOfOneMessageShareALimitOnTheirWork() {
    FilterPolicy policy = FilterPolicy.parse("{\"a\":[1]}", true);
    var document =
        FilterPolicy.read(
            ("{\"a\":[" + "0,".repeat(FilterWork.STEPS_MAX / 3) + "1]}").getBytes(UTF_8));
    FilterWork work = new FilterWork();

    assertThat(policy.matches(document, work)).isTrue();
    assertThatThrownBy(() -> policy.matches(document, work)).hasMessageContaining("500000 steps");
    assertThatThrownBy(() ->
            matches(
                "{'a':[{'anything-but':{'wildcard':[" + "'*b*',".repeat(99) + "'*c*']}}]}",
                "{'a':'" + "a".repeat(100_000) + "'}"))
        .hasMessageContaining("500000 steps");
  }

  private static void matches(String policy, String... documents) {
    assertThat(documents).allMatch(document -> test(policy, document));
  }

  private static void misses(String policy, String... documents) {
    assertThat(documents).noneMatch(document -> test(policy, document));
  }

  private static boolean test(String policy, String document) {
    return FilterPolicy.parse(policy.replace('\'', '"'), true)
        .matches(
            FilterPolicy.readBody(document.replace('\'', '"').getBytes(UTF_8)), new FilterWork());
  }
}
