services:
  db:
    image: example/db
    secrets:
      - password
      - { source: token, target: /etc/token, mode: 0440 }
      - { source: password, target: renamed, uid: "70", gid: "70", mode: "400" }
secrets:
  password: { file: ./password.txt }
  token: { environment: TOKEN }
  unused: { file: ./unused.txt }
