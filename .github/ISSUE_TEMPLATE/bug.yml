name: Bug report
description: etcdoc crashes, reports something wrong or misses a problem
labels: [bug]
body:
  - type: markdown
    attributes:
      value: >-
        Issues and their attachments are public. Report a vulnerability, such as a leaked password or Secret, privately
        in the **Security** tab of this repository.
  - type: input
    id: version
    attributes:
      label: etcdoc version
      description: Paste the output of `etcdoc --version`, and say how you installed it.
    validations:
      required: true
  - type: input
    id: etcd
    attributes:
      label: etcd version and distribution
      placeholder: etcd 3.5.21 on RKE2, 3 members
    validations:
      required: true
  - type: textarea
    id: command
    attributes:
      label: Command
      description: Include the settings and the keys that you pressed, if they matter. Remove passwords and tokens.
      render: shell
    validations:
      required: true
  - type: textarea
    id: expected
    attributes:
      label: Expected result
    validations:
      required: true
  - type: textarea
    id: actual
    attributes:
      label: Actual result
      description: Paste the output and the exit code, or attach a screenshot.
    validations:
      required: true
  - type: markdown
    attributes:
      value: >-
        ### Collect a bundle

        A bundle lets us replay what etcdoc saw. Run `sudo etcdoc bundle` on an etcd node while the problem occurs, with
        the connection options of your command. It takes about a minute, changes nothing in etcd, and works even if etcd
        is down. The archive has the report of `etcdoc check`, a 30-second recording, the read-only diagnostics and the
        last day of the server log.


        **A bundle has host names, addresses, file paths, user names and Kubernetes keys**, which contain the
        names of namespaces and objects. No option masks them. It has no stored values, private keys, passwords or
        tokens, but etcdoc recognizes a secret in a log message only by its label or form.


        **Review the files before you attach the archive**, because GitHub uploads it immediately. Only root can read
        it, so take it over with `sudo chown "$USER" FILE`, then unpack it with `tar xzf FILE`. If you cannot publish
        it, paste the parts that you can.
  - type: textarea
    id: bundle
    attributes:
      label: Bundle
      description: Drag the `.tar.gz` file from `etcdoc bundle` here. GitHub accepts up to 25 MB.
