package io.meshkit.server.runtime.config;

import java.nio.file.Path;

/** The settings that each issuer of JWTs has, whether it is {@code authentication.jwt} or an element of a list. */
record IssuerSettings(
        Setting<String> issuer,
        Setting<String> clientId,
        Setting<String> clientSecret,
        Setting<String> audience,
        Setting<String> principalClaim,
        Setting<String> groupsClaim,
        Setting<String> nameClaims,
        Setting<Path> jwksFile,
        Setting<String> jwksUrl,
        Setting<Path> jwksCa) {

    static IssuerSettings declare(Section section, String key) {
        boolean isListed = key.endsWith("[]");
        return new IssuerSettings(
                section.text(key + ".issuer", isListed ? null : "")
                        .means("Issuer (iss claim) whose JWTs are accepted. Use the same value on every node.")
                        .hazard("anyone with the issuer's keys can act as any principal that has the issuer's prefix"),
                section.text(key + ".client-id", "")
                        .means("The registry's client at the issuer, with which people sign in. It is accepted"
                                + " as an audience. Only one issuer may have one."),
                section.text(key + ".client-secret", "")
                        .means(
                                "The client's secret, if the issuer requires one. Only the nodes hold it, and never print it."),
                section.text(key + ".audience", "")
                        .means("Audience that the aud claim must contain. Empty: cluster.id.")
                        .hazard("with a shared audience, tokens meant for other services are accepted here too"),
                section.text(key + ".principal-claim", "sub")
                        .means("The claim that names the principal.")
                        .hazard("people who can change the claim, as they often can email, get each other's rights"),
                section.text(key + ".groups-claim", "groups")
                        .means(
                                "The claim that names the groups: a string or a list of strings. Dots select a nested claim, or a field of each object in a list."),
                section.text(key + ".name-claims", "email,preferred_username,name")
                        .means("Claims for a display name, comma-separated. The audit history shows the first that a"
                                + " token has."),
                section.path(key + ".jwks-file", "")
                        .means("JWK Set file with the issuer's public keys, instead of discovering them."),
                section.text(key + ".jwks-url", "")
                        .means("https URL of the issuer's JWK Set, instead of discovering it."),
                section.path(key + ".jwks-ca", "")
                        .means("PEM file of the CAs that verify the issuer's servers. Empty: the host's CAs."));
    }

    /** Only the single issuer can be reloaded, because a reload cannot add or remove elements of a list. */
    IssuerSettings withReloadableClaims() {
        audience.reloadable();
        principalClaim.reloadable();
        groupsClaim.reloadable();
        return this;
    }
}
