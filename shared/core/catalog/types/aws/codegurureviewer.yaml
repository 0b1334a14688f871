aws_codegurureviewer_repository_association: {access: none}
