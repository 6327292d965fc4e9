use super::Centre;
use crate::{lists::applications, mapping::ColumnMapping};

/// Returns a line for each applicant in `zip`, and then for each error.
fn read(zip: &[u8]) -> Vec<String> {
    let centre = Centre {
        today: "2026-12-21",
        districts: &["Mumbai", "Pune"],
    };
    let none = ColumnMapping::default();
    let list = applications::read_with(zip, &none, &none, &[], centre, &mut |_, _, _| None);
    let rows = list
        .rows
        .iter()
        .map(|row| format!("{}: {}", row.line, row.cells().collect::<Vec<_>>().join("|")));
    rows.chain(list.errors.iter().map(ToString::to_string)).collect()
}

/// A zip of OneRoster files.
pub(crate) fn one_roster(files: &[(&str, &str)]) -> Vec<u8> {
    use std::io::Write;
    let mut zip = zip::ZipWriter::new(std::io::Cursor::new(Vec::new()));
    for (name, content) in files {
        zip.start_file(*name, zip::write::SimpleFileOptions::default())
            .unwrap();
        zip.write_all(content.as_bytes()).unwrap();
    }
    zip.finish().unwrap().into_inner()
}

pub(crate) const ORGS: &str = "sourcedId,status,dateLastModified,name,type,identifier,parentSourcedId\n\
    o1,active,2026-01-05,Maharashtra,state,,\no2,active,05/01/2026,PUNE,district,,o1\n\
    o3,active,,Zilla Parishad School 12,school,,o2\no4,active,,Lost School,school,,o5\no5,active,,Ring,school,,o4\n\
    o6,active,,\"Satara, East\",district,,o1\no7,active,,School 3,school,,o6\n";

#[test]
fn one_roster_1_1_gives_its_enabled_teachers_by_the_district_above_their_school() {
    let users = "\u{feff}SourcedId,Status,DateLastModified,EnabledUser,OrgSourcedIds,Role,Username,UserIds,GivenName,FamilyName,\
        MiddleName,Identifier,Email,Sms,Phone,AgentSourcedIds,Grades,Password,metadata.extraMinutesPerHour,metadata.needs\n\
        u1,active,,true,\"o3,o2\",teacher,T-1,,Asha,Patil,R,27001,,,,,,secret,20,Scribe\n\
        u2,active,,TRUE,o2,Teacher,27002,,Ravi,More,,,,,,,,secret,\n\
        u3,active,,true,o3,student,27003,,Ila,Rao,,,,,,,,secret,\n\
        u4,tobedeleted,,true,o3,teacher,27004,,Om,Rao,,,,,,,,secret,\n\
        u5,active,,false,o3,teacher,27005,,Om,Rao,,,,,,,,secret,\n\
        u6,active,,true,o4,teacher,27006,,Uma,Rao,,,,,,,,secret,\n\
        u7,active,,true,o7,teacher,anil.rao,,Anil,Rao,,,,,,,,secret,\n";
    let zip = one_roster(&[("users.csv", users), ("orgs.csv", ORGS)]);
    assert_eq!(
        read(&zip),
        [
            "2: 27001|T-1|Asha R Patil|334|scribe|PUNE",
            "3: 27002||Ravi More|0||PUNE",
            "7: 27006||Uma Rao|0||Lost School",
            "8: ANIL.RAO||Anil Rao|0||Satara East",
        ]
    );
}

#[test]
fn one_roster_1_2_takes_roles_from_their_own_file() {
    let users = "sourcedId,status,dateLastModified,enabledUser,username,givenName,familyName,middleName,identifier,\
        primaryOrgSourcedId\nu1,active,,true,27001,Asha,Patil,,,o1\nu2,active,,true,27002,Ravi,More,,,o3\n";
    let roles = "sourcedId,status,dateLastModified,userSourcedId,roleType,role,beginDate,endDate,orgSourcedId\n\
        r1,active,,u1,secondary,teacher,,,o4\nr2,active,,u1,primary,teacher,,,o3\nr3,active,,u2,primary,parent,,,o3\n";
    let zip = one_roster(&[("users.csv", users), ("orgs.csv", ORGS), ("roles.csv", roles)]);
    assert_eq!(read(&zip), ["2: 27001||Asha Patil|PUNE"]);
    let refused = read(&one_roster(&[("users.csv", users)]));
    assert!(refused[0].contains("`orgs.csv` is missing"), "{refused:?}");
}

#[test]
fn a_teacher_whose_role_has_ended_is_left_out() {
    assert_eq!(
        read(include_bytes!(
            "../../../clerk-files/applicants/oneroster-ended-role.zip"
        )),
        [
            "2: 270201|user1|Asha Patil|Pune",
            "4: 270203|user3|Sunita More|Pune"
        ]
    );
}

#[test]
fn a_zipped_folder_is_read_and_an_export_of_changes_is_refused() {
    assert_eq!(
        read(include_bytes!(
            "../../../clerk-files/applicants/oneroster-in-a-folder.zip"
        )),
        [
            "2: 270231|user1|Asha Patil|Pune",
            "3: 270232|user2|Ramesh Jadhav|Pune"
        ]
    );
    let refused = read(include_bytes!(
        "../../../clerk-files/applicants/oneroster-changes-only.zip"
    ));
    assert!(
        refused.len() == 1 && refused[0].contains("only what has changed"),
        "{refused:?}"
    );
}

#[test]
fn a_fault_names_its_line_in_the_users_file_and_an_export_without_teachers_says_so() {
    let users = "sourcedId,enabledUser,orgSourcedIds,role,username,givenName,familyName\n\
        u1,true,o3,student,=1,Ila,Rao\nu2,true,o3,teacher,=2,Om,Rao\n";
    let said = |users: &str| read(&one_roster(&[("users.csv", users), ("orgs.csv", ORGS)])).join("\n");
    assert!(
        said(users).starts_with("line 3, column application: begins with `=`"),
        "{}",
        said(users)
    );
    assert!(said(&users.replace("teacher", "aide")).contains("no enabled user has the role `teacher`"));
}
