package io.omnirelay.cli.report;

import io.meshkit.v1.MailTarget;
import io.omnirelay.cli.output.Visible;
import io.omnirelay.transport.internal.TextFiles;
import jakarta.mail.Message.RecipientType;
import jakarta.mail.MessagingException;
import jakarta.mail.Session;
import jakarta.mail.Transport;
import jakarta.mail.internet.AddressException;
import jakarta.mail.internet.InternetAddress;
import jakarta.mail.internet.MimeMessage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;

/**
 * Sends notifications as plain-text email over SMTP, such as the alerts of the health probe agent and the results of
 * chaos tests.
 *
 * @param target the SMTP server, login and addresses
 * @param configFile the configuration file, against which the password file's path is resolved
 */
record Mail(MailTarget target, Path configFile) implements Receiver {
    Mail {
        if (!target.getServer().matches("\\S+:[0-9]{1,5}") || target.getToCount() == 0) {
            throw new IllegalArgumentException("mail: the fields server (as host:port), from and to are required");
        }
        if (target.getUser().isEmpty() != target.getPasswordFile().isEmpty()
                || (target.getPlaintext() && !target.getUser().isEmpty())) {
            throw new IllegalArgumentException(
                    "mail: user and passwordFile must be set together, and cannot be combined with plaintext");
        }
        // Parses the addresses only to validate them.
        parseAddress(target.getFrom());
        target.getToList().forEach(Mail::parseAddress);
    }

    private static InternetAddress parseAddress(String text) {
        try {
            return new InternetAddress(Visible.escapeLine(text), true);
        } catch (AddressException e) {
            throw new IllegalArgumentException("mail: '" + text + "' is not an email address", e);
        }
    }

    @Override
    public void send(Notice notice) throws IOException {
        try {
            MimeMessage mail = new MimeMessage(Session.getInstance(settings()));
            mail.setFrom(parseAddress(target.getFrom()));
            mail.setRecipients(
                    RecipientType.TO,
                    target.getToList().stream().map(Mail::parseAddress).toArray(InternetAddress[]::new));
            mail.setSubject(Visible.escapeLine(notice.subject()), "UTF-8");
            mail.setText(String.join("\n", notice.lines()) + "\n", "UTF-8");
            if (target.getUser().isEmpty()) {
                Transport.send(mail);
            } else {
                Transport.send(
                        mail,
                        target.getUser(),
                        TextFiles.read(configFile.resolveSibling(target.getPasswordFile()))
                                .strip());
            }
        } catch (MessagingException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private Properties settings() {
        int colon = target.getServer().lastIndexOf(':');
        String tls = Boolean.toString(!target.getPlaintext());
        String timeout = Long.toString(TIMEOUT.toMillis());
        Properties settings = new Properties();
        Map.of(
                        "host",
                        target.getServer().substring(0, colon),
                        "port",
                        target.getServer().substring(colon + 1),
                        "starttls.enable",
                        tls,
                        "starttls.required",
                        tls,
                        "ssl.checkserveridentity",
                        "true",
                        "connectiontimeout",
                        timeout,
                        "timeout",
                        timeout)
                .forEach((key, value) -> settings.setProperty("mail.smtp." + key, value));
        return settings;
    }

    @Override
    public String toString() {
        return "the mail server " + target.getServer();
    }
}
