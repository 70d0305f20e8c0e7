package dev.funes.security.oidc;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.openid.connect.sdk.Nonce;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A login for which the browser is at the provider. No node stores it: the state travels in the
 * URL, and the nonce and the PKCE verifier follow from the state and the browser's secret.
 *
 * @param id when the login expires, and a random part that sets the tabs of a browser apart
 */
record PendingLogin(BrowserSecret browser, String id) {
  private static final Pattern STATE = Pattern.compile("((\\d{1,18})\\.[\\w-]{43})\\.[\\w-]{43}");

  static PendingLogin start(BrowserSecret browser, long nowMillis, Duration lifetime) {
    return new PendingLogin(
        browser, (nowMillis + lifetime.toMillis()) + "." + BrowserSecret.random().text());
  }

  /** Fails unless this browser started the login, and recently. */
  static PendingLogin resume(BrowserSecret browser, String state, long nowMillis)
      throws SignOnException {
    Matcher parts = STATE.matcher(state);
    PendingLogin login = parts.matches() ? new PendingLogin(browser, parts.group(1)) : null;
    if (login == null
        || !MessageDigest.isEqual(
            login.state().getValue().getBytes(UTF_8), state.getBytes(UTF_8))) {
      throw SignOnException.rejected(
          "this browser did not start the login (wrong state); log in again");
    }
    if (nowMillis >= Long.parseLong(parts.group(2))) {
      throw SignOnException.rejected("the login took too long; log in again");
    }
    return login;
  }

  State state() {
    return new State(id + "." + browser.deriveText("state " + id));
  }

  Nonce nonce() {
    return new Nonce(browser.deriveText("nonce " + id));
  }

  CodeVerifier verifier() {
    return new CodeVerifier(browser.deriveText("verifier " + id));
  }
}
